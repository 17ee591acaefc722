# Sourced by the other scripts, which set home to the folder above bin. Sets java, or ends with an error.
# shellcheck shell=sh disable=SC2034,SC2154
fail() {
    printf '%s\nhint: %s\n' "$1" "$2" >&2
    exit 2
}

java=${JAVA_HOME:+$JAVA_HOME/bin/}java
command -v "$java" >/dev/null || fail "there is no $java" "install a JDK, 25 or newer, or set JAVA_HOME to one"
release=$(unset JDK_JAVA_OPTIONS && "$java" -fullversion 2>&1) || true # unlike -version, this starts no JVM
version=${release#*version \"}
version=${version%%[!0-9]*}
[ "${version:-0}" -ge 25 ] || fail "$java is not Java 25 or newer: $release" "set JAVA_HOME to a JDK, 25 or newer"

# Without a working locale, as under cron and in containers, Java finds only files whose names are ASCII.
case $(locale charmap 2>&1) in
    *ASCII* | ANSI* | 646 | *[[:space:]]*)
        export LC_ALL=C.UTF-8
        # Some systems have only the other name. A small image has this one, but no program that could confirm it.
        if command -v locale >/dev/null && [ "$(locale charmap 2>&1)" != UTF-8 ]; then LC_ALL=en_US.UTF-8; fi
        ;;
esac

# Checks lib, the folder of the jars, and sets jars to their class path. A source tree has no lib, and uses that of the
# distribution which it builds.
lib=$home/lib
find_jars() {
    [ -d "$lib" ] || [ ! -f "$home/pom.xml" ] || lib=$("$home/src/build/distribution.sh")/lib || exit
    set -- "$lib"/balsa-core-*.jar
    [ $# = 1 ] || fail "$lib has the jars of two versions of Balsa" "unpack the distribution into an empty folder"
    set -- "$lib"/balsa*.jar
    [ -e "$1" ] || fail "$lib has no jars of Balsa" "put your jars into the lib of a distribution, and run its scripts"
    # A class archive needs the jars in the same order on every host. Java would list lib/* as the file system does.
    jars=$(printf '%s\n' "$lib"/*.[jJ][aA][rR] | LC_ALL=C sort | LC_ALL=C tr '\n' :)
    jars=${jars%:}
}

# Some builds of BusyBox have no cksum.
checksum() {
    if command -v cksum >/dev/null; then cksum "$@"; else md5sum "$@"; fi | tr ' ' -
}

# Prints the size and date of each jar, by which Java accepts an archive; the second stat is that of macOS. Reproducible
# builds can give other code the same size and date, so the bytes count too.
describe_jars() {
    set -- "$lib"/*.[jJ][aA][rR]
    if stat -c %s / >/dev/null 2>&1; then stat -L -c '%n %s %Y' "$@"; else stat -L -f '%N %z %m' "$@"; fi || true
    for jar; do
        shift
        case ${jar##*/} in
            # This jar has 100 MB. The list at its end, of less than 100 KB, has the checksum of each of its files.
            rocksdbjni-*) tail -c 1000000 "$jar" | checksum ;;
            *) set -- "$@" "$jar" ;;
        esac
    done
    checksum "$@"
}

# Sets beside and cache, the two folders in which bin/cds.sh may keep class archives for this Java and these jars.
archive_folders() {
    key=$({ echo "$release"; describe_jars; } | LC_ALL=C sort | checksum)
    beside=$lib/cds-$key
    cache=${XDG_CACHE_HOME:-${HOME:-/nowhere}/.cache}/balsa/cds-$key
}

# Removes the unfinished archives of processes that were killed. The name of a draft has the id of its process, which in
# a container is the same at each start.
remove_drafts() {
    for draft in "$lib"/cds-*/*.*.[0-9]* "${cache%/*}"/cds-*/*.*.[0-9]*; do
        [ -e "$draft" ] || continue
        writer=${draft%.temp}
        writer=${writer##*.}
        { { [ "$writer" != $$ ] && kill -0 "$writer"; } || rm -f "$draft"; } 2>/dev/null || true
    done
}

# find_archive node|client: sets archive to the class archive, or to nothing. BALSA_ARCHIVE names another one, or none.
find_archive() {
    archive=${BALSA_ARCHIVE-}
    [ -z "${BALSA_ARCHIVE+set}" ] || return 0
    archive_folders
    [ "$1" != node ] || remove_drafts
    # A node saves first.jsa by itself. The last one found wins.
    for found in "$cache/first.jsa" "$beside/first.jsa" "$cache/$1.jsa" "$beside/$1.jsa"; do
        [ ! -r "$found" ] || archive=$found
    done
}
