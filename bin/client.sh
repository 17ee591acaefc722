#!/bin/sh
# Sends requests to a cluster: bin/client.sh [OPTIONS] VERB …, or without a verb a prompt; --help lists everything.
# The JVM takes its options from bin/jvm-client.options, JAVA_OPTS and CLIENT_JAVA_OPTS, and the last one wins.
# shellcheck disable=SC2086,SC3013

# The programs of lock and elect get the caller's variables and open files. So these are noted before this script and
# Java add their own. Linux takes up to 128 KiB in one variable.
BALSA_CALLER=$({ cat /proc/$$/environ || env -0; } 2>/dev/null | head -c 90000 | base64)
export BALSA_CALLER
caller_locale=${LC_ALL+=$LC_ALL}
caller_files=$(for fd in /proc/self/fd/[3-9] /proc/self/fd/??*; do
    [ ! -e "$fd" ] || [ "$fd" -ef "$0" ] || printf '%s ' "${fd##*/}"
done)
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
# shellcheck source=SCRIPTDIR/java.sh
. "$home/bin/java.sh"
find_jars
find_archive client

# Keys and values are UTF-8, and Java decodes its arguments by the locale.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-}}} in *[Uu][Tt][Ff]8 | *[Uu][Tt][Ff]-8) ;; *) export LC_ALL=C.UTF-8 ;; esac

# Java cannot tell what its standard streams are.
options=
[ ! -t 0 ] || options="$options -Dbalsa.stdin.terminal=true"
[ ! -t 1 ] || options="$options -Dbalsa.stdout.terminal=true"
if [ -p /dev/stdout ] || [ -S /dev/stdout ]; then options="$options -Dbalsa.stdout.pipe=true"; fi

# A node reads JAVA_OPTS too, and the client must not take the node's memory, log files or ports.
set -f # the options are split at blanks, but a * in them is no pattern of file names
for option in ${JAVA_OPTS:-}; do
    case $option in
        -Xlog:*:stderr*) options="$options $option" ;;
        -Xm[sn]* | -XX:Initial[HR]* | -XX:MinHeapSize=* | -XX:NewSize=* | -XX:+AlwaysPreTouch) ;;
        -Xlog:gc*:* | -Xlog:safepoint*:* | -Xloggc:* | -XX:StartFlightRecording*) ;;
        -Dcom.sun.management.* | -*jdwp[=:]* | -javaagent:*=*[0-9]:* | -*agent*:*port=*) ;;
        *) options="$options $option" ;;
    esac
done

# The last option keeps a log of the JVM out of an answer or a backup.
exec "$java" "@$home/bin/jvm-client.options" ${archive:+"-XX:SharedArchiveFile=$archive"} \
    -Dbalsa.home="$home" -Dlogback.configurationFile="$home/conf/logback-client.xml" \
    -Dbalsa.caller.locale="$caller_locale" -Dbalsa.caller.descriptors="$caller_files" \
    $options ${CLIENT_JAVA_OPTS:-} -Xlog:all=off:stdout -cp "$jars" io.balsa.cli.ClientMain "$@"
