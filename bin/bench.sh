#!/bin/sh
# Measures a cluster on this host: bin/bench.sh TEST [OPTIONS]; --help lists them. bin/bench.sh micro is for JMH.
# TMPDIR is where the nodes write, on the disk to be measured. NODE_JAVA_OPTS has more options for their JVMs.
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
. "$home/src/build/classes.sh"

if [ "${1:-}" = micro ]; then
    shift
    exec "$java" -cp "$classes" org.openjdk.jmh.Main "$@"
fi

# The nodes run from the distribution.
find_jars

folder=$(mktemp -d "${TMPDIR:-/tmp}/balsa-bench.XXXXXX")
bench= terminal=false
[ ! -t 2 ] || terminal=true

# Runs at every end: leaves no process and no file.
clean() {
    code=$?
    trap '' HUP INT TERM
    [ -z "$bench" ] || kill -9 "$bench" 2>/dev/null || true
    for pid in "$folder"/*.pid "$folder"/*/*.pid; do
        [ ! -f "$pid" ] || kill -9 "$(cat "$pid")" 2>/dev/null || true
    done
    rm -rf "$folder"
    exit $code
}
trap clean EXIT
trap 'exit 130' HUP INT TERM

"$java" \
    -XX:+UseG1GC -Dsun.misc.unsafe.memory.access=allow --enable-native-access=ALL-UNNAMED \
    -Dlogback.configurationFile="$home/conf/logback-client.xml" \
    -Dbench.home="$home" -Dbench.folder="$folder" -Dbench.terminal=$terminal \
    -cp "$classes" io.balsa.bench.Bench "$@" &
# Runs in the background, because a shell that waits for a background process can be interrupted.
bench=$!
code=0
wait "$bench" || code=$?
bench=
exit $code
