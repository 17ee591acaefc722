#!/bin/sh
# Sends requests to a cluster: bin/client.sh [OPTIONS] VERB …, or without a verb a prompt; --help lists everything.
# The JVM takes its options from conf/jvm-client.options, JAVA_OPTS and CLIENT_JAVA_OPTS, and the last one wins.
# shellcheck disable=SC2086,SC3013

# Prints the command that starts Java, one word on each line. It runs in a subshell, so its variables do not replace
# those of the caller, which the programs of lock and elect inherit.
java_command() (
    set -eu
    locale=${LC_ALL+=$LC_ALL} home=$(readlink -f "$0")
    home=${home%/bin/*}
    # shellcheck source=SCRIPTDIR/java.sh
    . "$home/bin/java.sh"
    find_jars
    find_archive client
    # Keys and values are UTF-8, and Java decodes its arguments by the locale.
    case ${LC_ALL:-${LC_CTYPE:-${LANG:-}}} in *[Uu][Tt][Ff]8 | *[Uu][Tt][Ff]-8) ;; *) LC_ALL=C.UTF-8 ;; esac
    # Java cannot tell the caller's descriptors from its own.
    descriptors=$(for fd in /proc/self/fd/[3-9] /proc/self/fd/??*; do
        [ ! -e "$fd" ] || [ "$fd" -ef "$0" ] || printf '%s ' "${fd##*/}"
    done)

    printf '%s\n' ${LC_ALL:+env "LC_ALL=$LC_ALL"} "$java" ${archive:+"-XX:SharedArchiveFile=$archive"} \
        -Dbalsa.home="$home" -Dbalsa.caller.locale="$locale" -Dbalsa.caller.descriptors="$descriptors" \
        -Dlogback.configurationFile="$home/conf/logback-client.xml"
    [ ! -f "$home/conf/jvm-client.options" ] || printf '%s\n' "@$home/conf/jvm-client.options"
    set -f
    for option in ${JAVA_OPTS:-}; do
        case $option in # A node reads JAVA_OPTS too. The client must not take its memory, its ports or its files.
            -Xm[sn]* | -XX:Initial[HR]* | -XX:+AlwaysPreTouch | -Xlog*gc*file=* | -Xlog*gc*.log* | -XX:StartFlight*) ;;
            -Dcom.sun.management.* | -*jdwp[=:]* | -javaagent:*=*[0-9]:* | -javaagent:*port=*) ;;
            *) printf '%s\n' "$option" ;;
        esac
    done
    # On standard output, a log of the JVM would get into an answer or a backup.
    printf '%s\n' ${CLIENT_JAVA_OPTS:-} -Xlog:all=off:stdout -cp "$lib/*"
)

# Dash drops variables with names such as a.b, among them the exported functions of bash. Linux still has them, and
# takes up to 128 KiB in one variable.
BALSA_DROPPED=$(LC_ALL=C grep -sazv '^[A-Za-z_][A-Za-z0-9_]*=' /proc/$$/environ | head -c 90000 | base64)
export BALSA_DROPPED

set -- io.balsa.cli.ClientMain "$@"
[ ! -t 0 ] || set -- -Dbalsa.stdin.terminal=true "$@"
[ ! -t 1 ] || set -- -Dbalsa.stdout.terminal=true "$@"
if [ -p /dev/stdout ] || [ -S /dev/stdout ]; then set -- -Dbalsa.stdout.pipe=true "$@"; fi
balsa_command=$(java_command) || exit
IFS='
'
set -f && set -- $balsa_command "$@" && set +f # splits the command at the ends of its lines, and expands no *
exec "$@"
