#!/bin/sh
# Runs one node in the foreground: bin/node.sh CONF [--check] [--print-config], or --dev for a single node without CONF.
# CONF is a file, or the name of one in conf/. The JVM takes its options from bin/jvm-node.options, JAVA_OPTS and
# NODE_JAVA_OPTS, and the last one wins. For example: NODE_JAVA_OPTS=-Xmx4g.
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
# shellcheck source=SCRIPTDIR/java.sh
. "$home/bin/java.sh"
find_jars
find_archive node
if [ -z "$archive${BALSA_ARCHIVE+set}" ] && ls "$lib"/cds-*/node.jsa >/dev/null 2>&1; then
    echo "there is no class archive for this Java and these jars: run bin/cds.sh for faster starts" >&2
fi
options="${JAVA_OPTS:-} ${NODE_JAVA_OPTS:-}"
given="$options ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-} $(grep '^-' "$home/bin/jvm-node.options" || true)"

# G1 is the collector unless you name another. On a small machine Java would choose one that stops the node for as long
# as an election takes.
case $given in
    *+UseZGC* | *+UseShenandoahGC* | *+UseParallelGC* | *+UseSerialGC* | *+UseEpsilonGC*) ;;
    *) options="-XX:+UseG1GC $options" ;;
esac

# Asks Java whether a CPU limit, such as that of a container, leaves this process less than one core.
has_less_than_a_core() (
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    "$java" -Xint -XshowSettings:system -version 2>&1 |
        awk '/CPU Period/ { period = $3 + 0 } /CPU Quota/ { quota = $3 + 0 } END { exit !(0 < quota && quota < period) }'
)

# With less than a core, the optimizing compiler would take much of the node's time for minutes after each start.
case $given in
    *TieredStopAtLevel=*) ;;
    *) if has_less_than_a_core; then options="-XX:TieredStopAtLevel=1 $options"; fi ;;
esac

# Such a node also compiles the JDK's own code later. That saves a tenth of its start, but slows its first minutes of load.
case "$options $given" in
    *TieredStopAtLevel=1*) options="-XX:CompileCommand=CompileThresholdScaling,java/*.*,10.0 $options" ;;
esac

set -f # the options are split at blanks, but a * in them is no pattern of file names

# Without an archive, a node saves one when it stops. That would take too long with less than a core. Java does not
# start with the option for it unless it can use its own archive.
first=
can_save_archive() {
    case "$options $given" in *TieredStopAtLevel=1*) return 1 ;; esac
    case $options in *-Xlog* | *PreTouch*) return 1 ;; esac # the trial below would rotate a log, or touch the heap
    [ -w "$lib" ] || [ -w "${XDG_CACHE_HOME:-${HOME:-}}" ] || return
    # shellcheck disable=SC2086
    "$java" "@$home/bin/jvm-node.options" $options -XX:+RecordDynamicDumpInfo -version >/dev/null 2>&1
}

# bin/cds.sh also makes an ahead-of-time cache. Some options rule it out, but not the archive.
sharing=-XX:SharedArchiveFile
case $given in
    *-Xshare* | *-XX:Shared* | *Archive* | *LoadedClassList* | *AOT* | *agent* | *jdwp* | *--add-* | *-module* | \
        *-Dcom.sun.management* | *FlightRecord*) ;;
    *)
        if [ -z "${BALSA_ARCHIVE+set}" ] && [ -n "$archive" ] && [ -r "${archive%.jsa}.aot" ]; then
            sharing=-XX:AOTCache archive=${archive%.jsa}.aot options="-Xlog:aot*=off $options"
        elif [ -z "$archive${BALSA_ARCHIVE+set}" ] && can_save_archive; then
            first=$cache/first.jsa
            [ ! -w "$lib" ] || first=$beside/first.jsa
        fi
        ;;
esac

# shellcheck disable=SC2086
exec "$java" "@$home/bin/jvm-node.options" ${archive:+"$sharing=$archive" "-Dbalsa.archive=$archive"} \
    ${first:+-XX:+RecordDynamicDumpInfo "-Dbalsa.first-archive=$first"} \
    -Dbalsa.home="$home" -Dbalsa.lib="$lib" -Dlogback.configurationFile="$home/conf/logback.xml" \
    $options -cp "$jars" io.balsa.launcher.Main "$@"
