#!/usr/bin/env bash
# Makes a release of the last commit: the BOM, the distribution, and each artifact with its sources, Javadoc and bill
# of materials (CycloneDX). Each file gets checksums. With the same JDK and Maven, a commit always gives the same bytes.
#
#   bin/release.sh VERSION FILE.zip [OPTION OF MAVEN]...   writes the bundle that the portal of Maven Central takes
#   bin/release.sh VERSION FOLDER   [OPTION OF MAVEN]...   writes into a Maven repository on this computer
#   bin/release.sh VERSION ID::URL  [OPTION OF MAVEN]...   uploads; ID names a server in Maven's settings.xml
#
# All files are signed with the default key of gpg; -Dgpg.keyname=KEY takes another, and -Dgpg.skip none. No test runs:
# see .ci/run. The distribution gets the site, so this needs the programs that bin/site.sh names.
set -euo pipefail
home=$(cd "$(dirname "$0")/.." && pwd)

fail() {
    echo "$1" >&2
    echo "hint: $2" >&2
    exit 2
}

[ $# -ge 2 ] && [[ $2 != -* ]] ||
    fail "usage: bin/release.sh VERSION FILE.zip|FOLDER|ID::URL [OPTION OF MAVEN]..." \
        "try it without a key: bin/release.sh 1.2.3 /tmp/repository -Dgpg.skip"
version=$1 target=$2
shift 2

[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$ && $version != *SNAPSHOT ]] ||
    fail "$version is not the version of a release" "write it like 1.2.3 or 1.2.3-RC1"
git -C "$home" rev-parse -q --verify HEAD >/dev/null || fail "$home has no commit" "run this in a clone of the project"
[ -z "$(git -C "$home" status --porcelain)" ] ||
    fail "$home has changes that are not committed, and the release would lack them" "commit or stash them"

need_real_addresses() {
    ! grep -q 'https://balsa\.io' "$home/src/bom/pom.xml" ||
        fail "src/bom/pom.xml has placeholders, and a release never changes" "set its url, developers and scm"
}

# Maven Central wants a signature for each file, and keeps the lists of versions by itself.
write_bundle() {
    local file
    find "$folder" \( -name 'maven-metadata*' -o -name '*.asc.*' \) -delete
    while IFS= read -r file; do
        [ -f "$file.asc" ] || fail "${file##*/} is not signed, so Maven Central would refuse it" "leave out -Dgpg.skip"
    done < <(find "$folder" -type f ! -name '*.asc' ! -name '*.md5' ! -name '*.sha*')
    "${JAVA_HOME:+$JAVA_HOME/bin/}jar" --create --no-manifest --file "$target.part" -C "$folder" io
    mv "$target.part" "$target"
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
folder=
case $target in
    *::*) need_real_addresses ;;
    *://*) fail "$target has no id" "write ID::$target, where ID names a server in Maven's settings.xml" ;;
    *.zip)
        need_real_addresses
        [ ! -e "$target" ] || fail "$target exists" "delete it, or choose another name"
        mkdir -p "$(dirname "$target")"
        folder=$work/bundle
        ;;
    *)
        [ ! -e "$target/io/balsa/balsa-bom/$version" ] ||
            fail "$target has $version already, and a release never changes" "choose another version"
        mkdir -p "$target"
        folder=$(cd "$target" && pwd)
        ;;
esac
repository=${folder:+folder::file://$folder}

# The version is set in a copy, so the clone and its target folder stay as they are.
umask 022 # a jar has the modes of its files
git -C "$home" -c tar.umask=022 archive --prefix=copy/ HEAD | tar -x -C "$work"
"$work/copy/src/build/version.sh" "$version"
"$work/copy/bin/site.sh" "$@"

# Nothing is uploaded until everything is built and signed.
(cd "$work/copy" && mvn -ntp -b singlethreaded -Prelease,distribution -Dmaven.test.skip -Dmaven.install.skip \
    -DdeployAtEnd -Daether.checksums.algorithms=SHA-1,MD5,SHA-256,SHA-512 \
    -DaltDeploymentRepository="${repository:-$target}" "$@" deploy)
[ -z "$folder" ] || [ -d "$folder/io/balsa/balsa-bom/$version" ] ||
    fail "Maven has written no release" "leave out the options that skip modules or their deployment"

# This script cannot see whether users can get the release, so it says only what it has done.
release="commit $(git -C "$home" rev-parse --short HEAD) as $version"
case $target in
    *::*)
        echo "uploaded $release to ${target#*::}"
        echo "next: if that server stages uploads, as Maven Central does, release them there; until then users get nothing"
        ;;
    *.zip)
        write_bundle
        echo "wrote $release into the bundle $target"
        echo "next: upload it in the portal of Maven Central, and publish it there; until then users get nothing"
        ;;
    *) echo "wrote $release into the folder $folder" ;;
esac
