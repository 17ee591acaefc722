#!/bin/sh
# Measures Balsa on this host, and compares it with other systems: bin/bench.sh [SUITE ...]; --help lists the options.
# It needs Linux. TMPDIR is where the nodes write, on the disk to be measured. bin/bench.sh micro runs JMH.
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}

if [ "${1:-}" = micro ]; then
    shift
    # shellcheck source=SCRIPTDIR/../src/build/classes.sh
    . "$home/src/build/classes.sh"
    exec "$java" -cp "$classes" org.openjdk.jmh.Main "$@"
fi

# shellcheck source=SCRIPTDIR/java.sh
. "$home/bin/java.sh"

# Where the host allows it, all nodes run in namespaces of their own: no port is open to the outside, and no process
# outlives this script. Root needs no user namespace, in which it could not start PostgreSQL as another user.
isolated='unshare --net --ipc --pid --mount-proc --kill-child'
$isolated true 2>/dev/null || isolated="$isolated --map-root-user"
PATH=$PATH:/usr/sbin
$isolated ip link set lo up 2>/dev/null || isolated=

find_jars
built=$home/target/peers
application=$built-application
dongting=${HOME:-}/.m2/repository/com/github/dtprj
if [ ! -f "$application/classpath" ] || [ -n "$(find "$home/src/peers" "$home/src/spring/java" "$lib"/*.jar "$dongting" \
    -cnewer "$application/classpath" 2>/dev/null | head -n 1)" ]; then
    echo "compiling the drivers" >&2
    "$home/src/build/maven.sh" -Ppeers -Dmaven.test.skip -Dscala3.skip -pl src/peers/application -am compile ||
        fail "the build has failed" "run it by itself: mvn -Ppeers -Dmaven.test.skip compile"
fi

folder=$(mktemp -d "${TMPDIR:-/tmp}/balsa-bench.XXXXXX")
chmod go+x "$folder" # for the user of PostgreSQL
running=
clean() {
    code=$?
    trap '' HUP INT TERM
    # The program exits only after its nodes, so no node writes when the files are removed.
    if [ -n "$running" ]; then
        if [ -n "$isolated" ]; then pkill -9 -P "$running"; else kill "$running"; fi && wait "$running" || true
    fi
    rm -rf "$folder"
    exit $code
}
trap clean EXIT
trap 'exit 130' HUP INT TERM

# Only the jar of the core has its copy of Bouncy Castle, which the secret needs.
core=$(printf %s "$lib"/balsa-core-*.jar)
$isolated "$java" -XX:+UseG1GC -Dsun.misc.unsafe.memory.access=allow --enable-native-access=ALL-UNNAMED \
    -Dbench.home="$home" -Dbench.distribution="${lib%/lib}" -Dbench.folder="$folder" -Dbench.isolated="${isolated:+true}" \
    -Dbench.commit="$(git -C "$home" describe --always --dirty --exclude '*' 2>/dev/null || echo unknown)" \
    -Dbench.application="$application/classes:$(cat "$application/classpath")" \
    -cp "$built/classes:$core:$(cat "$built/classpath")" io.balsa.peers.Bench "$@" &
running=$!
code=0
wait "$running" || code=$?
running=
exit $code
