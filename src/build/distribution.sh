#!/bin/sh
# Prints the folder of the distribution of this tree, and builds it first if it is missing or a source is newer.
# The scripts in bin/ call this when they run in a source tree.
set -eu

home=$(readlink -f "$0")
home=${home%/src/build/*}
distribution=$home/target/balsa-$("$home/src/build/version.sh")

fail() {
    printf '%s\nhint: %s\n' "$1" "$2" >&2
    exit 2
}

# Compares the sources with the archive, which the build creates last. The jars have a fixed date.
is_built() {
    [ -f "$distribution.tar.gz" ] && [ -d "$distribution/lib" ] &&
        [ -z "$(find "$home/pom.xml" "$home/src/bom" "$home/src/client" "$home/src/core" "$home/src/rocksdb" \
            "$home/src/server" "$home/src/pekko" "$home/src/persistence" "$home/src/testkit" -newer "$distribution.tar.gz" | head -n 1)" ]
}

# Scripts that start at the same time must not build at the same time. The link is a lock, and names its owner.
lock() {
    mkdir -p "$home/target"
    link=$home/target/building
    until ln -s $$ "$link" 2>/dev/null; do
        owner=$(readlink "$link") || continue
        kill -0 "$owner" 2>/dev/null || rm -f "$link"
        sleep 1
    done
    trap 'rm -f "$link"' EXIT
    trap 'exit 2' HUP INT TERM
}

if ! is_built; then
    command -v mvn >/dev/null || fail "there is no mvn to build with" "install Maven, or use a release"
    lock
    if ! is_built; then
        echo "building $home, once; the first time takes a minute or two" >&2
        rm -f "$distribution"/lib/*.jar # Maven would leave the jars of replaced libraries
        "$home/src/build/maven.sh" -Dmaven.test.skip -Dscala3.skip -Pdistribution -pl src/server -am package ||
            fail "the build has failed" "run it by itself: mvn -DskipTests package"
        is_built || fail "the build has left no distribution under $home/target" "mvn clean package"
    fi
fi
printf '%s\n' "$distribution"
