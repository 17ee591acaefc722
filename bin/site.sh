#!/bin/sh
# Builds the manual and the Javadoc as a site in target/site, and fails if a link in it is dead: bin/site.sh [OPTION OF MAVEN]...
# The site needs no server and no network. A distribution that is built after it has it in its folder site.
# This needs Python 3, mdBook 0.5 and lychee. If one of the last two is missing, micromamba installs both below target.
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
cd "$home"
case ${1:--} in
    --help | -h) sed -n '2,4s/^# //p' bin/site.sh && exit 0 ;;
    -*) ;;
    *) echo "usage: bin/site.sh [OPTION OF MAVEN]..." >&2 && exit 2 ;;
esac
# shellcheck source=SCRIPTDIR/java.sh
. bin/java.sh

PATH=$home/target/site-tools/bin:$PATH
command -v python3 >/dev/null || fail "there is no python3" "install Python 3.9 or newer"
if ! command -v mdbook >/dev/null || ! command -v lychee >/dev/null; then
    micromamba create -q -y -p "$home/target/site-tools" -c conda-forge mdbook=0.5.2 lychee=0.23.0 ||
        fail "mdbook or lychee is missing, and micromamba has not installed them" "install both, or micromamba"
fi

work=target/site-build
rm -rf $work target/site
mkdir -p $work

# Each module with promised classes writes the list of its libraries into its own folder.
# shellcheck disable=SC2016
src/build/maven.sh "$@" -Dmaven.test.skip -pl src/pekko,src/persistence,src/spring,src/testkit -am compile dependency:build-classpath \
    '-Dmdep.outputFile=${project.build.directory}/libraries' || fail "the build has failed" "run it by itself: mvn compile"
classes=
for module in client core pekko persistence spring testkit; do
    classes=$classes${classes:+:}target/$module/classes:$(cat target/$module/libraries)
done

# PublicApiTest lists the promised classes, except those of the Spring starter.
{
    tr . / <src/test/api/classes.txt | sed 's|\(.*\)/.*|&.java,\1/package-info.java|'
    sed -n 's|.*<javadoc.files>\(.*\)</javadoc.files>|\1|p' src/spring/pom.xml
} | tr , '\n' | sort -u | while read -r file; do ls src/*/java/"$file" 2>/dev/null || true; done >$work/sources

"${java}doc" -locale en -J-XX:TieredStopAtLevel=1 -quiet -Werror -Xdoclint:all,-missing -encoding UTF-8 -notimestamp \
    -windowtitle Balsa -doctitle "Balsa $(src/build/version.sh)" -overview src/core/overview.html \
    -header '<a href="{@docRoot}/../index.html">Manual</a>' -cp "$classes" -sourcepath $work -d $work/api @$work/sources

cp -R src/site/book.toml src/site/balsa.css src/site/markdown $work
cp src/site/resources/* $work/markdown
src/site/links.py $work/api $work/markdown
MDBOOK_LOG=warn mdbook build $work
# Debian's JDK writes links to its own scripts, which another computer would not have.
cp -RL $work/api $work/book

lychee --offline --include-fragments --no-progress "$work/book/**/*.html" ||
    fail "the site has dead links" "mend the pages or the Javadoc that the list above names"
mv $work/book target/site
echo "open target/site/index.html"
