#!/bin/sh
# Sends requests to a cluster: bin/client.sh [OPTIONS] VERB …, or without a verb a prompt; --help lists everything.
# JAVA_OPTS has more flags for the JVM.
set -eu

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

# Starts fast: a verb ends before the C2 compiler would have warmed up, before inlining pays off, and before the
# first garbage collection.
exec "$java" \
    -XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=10 -XX:C1MaxInlineLevel=2 -XX:+UseSerialGC -XX:NewRatio=1 -Xshare:auto \
    -XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow \
    ${archive:+"-XX:SharedArchiveFile=$archive"} ${archive:+"-Xlog:cds*=off"} \
    -Dbalsa.home="$home" -Dbalsa.stdin.terminal=$stdin -Dbalsa.stdout.terminal=$stdout \
    -Dbalsa.stdout.pipe=$pipe \
    -Dlogback.configurationFile="$home/conf/logback-client.xml" \
    ${JAVA_OPTS:-} \
    -cp "$lib/*" io.balsa.cli.ClientMain "$@"
