#!/bin/sh
# Sends requests to a cluster: bin/client.sh [OPTIONS] VERB …, or without a verb a prompt; --help lists everything.
# JAVA_OPTS has more flags for the JVM.
set -eu

# The programs of lock and elect get the caller's environment. This script sets variables that the caller may have
# exported too, so it keeps the caller's in its first two arguments until Java starts. Bash's own
# two are read-only, and setting one would end the shell.
set -- "$(command export -n SHELLOPTS BASHOPTS 2>/dev/null || :; export -p)" "${LC_ALL+=$LC_ALL}" "$@"
unset lib

home=$(readlink -f "$0")
home=${home%/bin/*}
. "$home/bin/java.sh"

# Arguments are bytes in the shell and text in Java, which loses characters that its locale does not have.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-}}} in
    *[Uu][Tt][Ff]8 | *[Uu][Tt][Ff]-8) ;;
    *) export LC_ALL=C.UTF-8 ;;
esac

stdin=false stdout=false pipe=false
[ ! -t 0 ] || stdin=true
[ ! -t 1 ] || stdout=true
if [ -p /dev/stdout ] || [ -S /dev/stdout ]; then pipe=true; fi

archive client
[ -n "$archive" ] || [ ! -t 2 ] || stale_archive client # scripts keep their standard error for errors

# Java cannot tell the caller's descriptors from its own.
descriptors=$(
    for open in /proc/self/fd/*; do
        [ ! -e "$open" ] || [ "$open" -ef "$0" ] || [ "${open##*/}" -le 2 ] || printf '%s ' "${open##*/}"
    done
)

exported=$1 locale=$2
shift 2
# A log that JAVA_OPTS sends to standard output, such as -Xlog:gc, would get into a backup.
case " $* " in *" backup "*"save "*) quiet=-Xlog:all=off:stdout ;; *) quiet= ;; esac
# Starts fast: a verb ends before the C2 compiler would have warmed up, before inlining pays off, and before the
# first garbage collection. It loads only the classes of the distribution, so it does not verify them at each start.
# The JVM would print its own warnings to standard output, into an answer or a backup.
set -- "$java" \
    -XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=10 -XX:C1MaxInlineLevel=2 -XX:+UseSerialGC -XX:NewRatio=1 -Xshare:auto \
    -XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow $native \
    -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote \
    -XX:+DisplayVMOutputToStderr -Xlog:all=off:stdout "-Xlog:all=warning${archive:+,cds*=off}:stderr" \
    ${archive:+"-XX:SharedArchiveFile=$archive"} ${archive:+"-Dbalsa.archive=$archive"} \
    -Dbalsa.home="$home" -Dbalsa.stdin.terminal=$stdin -Dbalsa.stdout.terminal=$stdout \
    -Dbalsa.stdout.pipe=$pipe -Dbalsa.caller.locale="$locale" -Dbalsa.caller.descriptors="$descriptors" \
    -Dlogback.configurationFile="$home/conf/logback-client.xml" \
    ${JAVA_OPTS:-} $quiet \
    -cp "$lib/*" io.balsa.cli.ClientMain "$@"

# Some shells drop variables with names such as a.b, among them the exported functions of bash. Linux still has them.
dropped=$(
    LC_ALL=C sed -z -e '/^[A-Za-z_][A-Za-z0-9_]*=/d' -e '/^[^-=][^=]*=/!d' -e "s/'/'\\\\''/g" -e "s/.*/'&' /" \
        "/proc/$$/environ" 2>/dev/null | tr -d '\0'
) || dropped=
[ -z "$dropped" ] || eval "set -- env $dropped \"\$@\""

set -- "${LC_ALL-}" "$@"
command eval "$exported" 2>/dev/null || true
[ -z "$1" ] || export LC_ALL="$1"
shift
set +eu # bash would pass these on in SHELLOPTS
exec "$@"
