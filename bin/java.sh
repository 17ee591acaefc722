# Sourced by the other scripts, which set home to the folder above bin. Sets java, or ends with an error.
# shellcheck shell=sh disable=SC2034,SC2154
fail() {
    printf '%s\nhint: %s\n' "$1" "$2" >&2
    exit 2
}

java=${JAVA_HOME:+$JAVA_HOME/bin/}java
command -v "$java" >/dev/null || fail "there is no $java" "install a JDK, 17 or newer, or set JAVA_HOME to one"
release=$(unset JDK_JAVA_OPTIONS && "$java" -fullversion 2>&1) || true # unlike -version, this starts no JVM
version=${release#*version \"}
version=${version%%[!0-9]*}
[ "${version:-0}" -ge 17 ] || fail "$java is not Java 17 or newer: $release" "set JAVA_HOME to a JDK, 17 or newer"

# Without a working locale, as under cron and in containers, Java finds only files whose names are ASCII.
case $(locale charmap 2>&1) in
    *ASCII* | ANSI* | 646 | *[[:space:]]*)
        export LC_ALL=C.UTF-8
        [ "$(locale charmap 2>&1)" = UTF-8 ] || LC_ALL=en_US.UTF-8 # some systems have only this one
        ;;
esac

# Checks lib, the folder of the jars. A source tree has none, and uses that of the distribution which it builds.
lib=$home/lib
find_jars() {
    [ -d "$lib" ] || [ ! -f "$home/pom.xml" ] || lib=$("$home/src/build/distribution.sh")/lib || exit
    set -- "$lib"/balsa-core-*.jar
    [ $# = 1 ] || fail "$lib has the jars of two versions of Balsa" "unpack the distribution into an empty folder"
    set -- "$lib"/balsa*.jar
    [ -e "$1" ] || fail "$lib has no jars of Balsa" "put your jars into the lib of a distribution, and run its scripts"
}

# Sets beside and cache, the two folders in which bin/cds.sh may keep class archives for this Java and these jars.
# Java itself compares only the dates and sizes of jars, and all builds of Balsa's jars have the same date.
archive_folders() {
    key=$({ echo "$release"; TIME_STYLE=+%s ls -lnL "$lib"/*.jar; cksum "$lib"/balsa*.jar; } | cksum | tr ' ' -)
    beside=$lib/cds-$key
    cache=${XDG_CACHE_HOME:-${HOME:-/nowhere}/.cache}/balsa/cds-$key
}

# find_archive node|client: sets archive to the class archive, or to nothing. BALSA_ARCHIVE names another one, or none.
find_archive() {
    archive=${BALSA_ARCHIVE-}
    [ -z "${BALSA_ARCHIVE+set}" ] || return 0
    archive_folders
    [ ! -r "$cache/$1.jsa" ] || archive=$cache/$1.jsa
    [ ! -r "$beside/$1.jsa" ] || archive=$beside/$1.jsa
}
