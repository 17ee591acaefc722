#!/bin/sh
# Compares Balsa with other systems on this host, in interleaved runs: bin/compare.sh [SUITE ...]; --help lists the options.
# It needs Linux and a C compiler. TMPDIR is where the nodes write, on the disk to be measured.
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
# shellcheck source=SCRIPTDIR/java.sh
. "$home/bin/java.sh"

# All nodes run in namespaces of their own: no port is open to the outside, and no process outlives this script.
# Root needs no user namespace, in which it could not start PostgreSQL as another user.
isolated='unshare --net --ipc --pid --mount-proc --kill-child'
$isolated true 2>/dev/null || isolated="$isolated --map-root-user"
PATH=$PATH:/usr/sbin
$isolated ip link set lo up || fail "cannot make a network namespace" "install util-linux and iproute2, or run this as root"
command -v cc >/dev/null || fail "there is no cc" "install a C compiler, such as gcc"

find_jars
built=$home/target/peers
application=$built-application
dongting=${HOME:-}/.m2/repository/com/github/dtprj
if [ ! -f "$application/classpath" ] ||
    [ -n "$(find "$home/src/peers" "$lib"/*.jar "$dongting" -cnewer "$application/classpath" 2>/dev/null | head -n 1)" ]; then
    echo "compiling the drivers" >&2
    "$home/src/build/maven.sh" -Ppeers -Dmaven.test.skip -Dscala3.skip -pl src/peers/application -am compile ||
        fail "the build has failed" "run it by itself: mvn -Ppeers -Dmaven.test.skip compile"
fi

folder=$(mktemp -d "${TMPDIR:-/tmp}/balsa-compare.XXXXXX")
chmod go+x "$folder" # for the user of PostgreSQL
running=
clean() {
    code=$?
    trap '' HUP INT TERM
    # The process inside the namespaces ends only after all others there, so no node writes when the files are removed.
    [ -z "$running" ] || { pkill -9 -P "$running" && wait "$running"; } || true
    rm -rf "$folder"
    exit $code
}
trap clean EXIT
trap 'exit 130' HUP INT TERM

cc -O2 -Wall -o "$folder/slow-network" "$home/src/peers/c/slow-network.c"
cc -O2 -Wall -shared -fPIC -o "$folder/slow-sync.so" "$home/src/peers/c/slow-sync.c"

$isolated "$java" -XX:+UseG1GC -Dcompare.distribution="${lib%/lib}" -Dcompare.folder="$folder" \
    -Dcompare.commit="$(git -C "$home" describe --always --dirty --exclude '*' 2>/dev/null || echo unknown)" \
    -Dcompare.application="$application/classes:$(cat "$application/classpath")" \
    -cp "$built/classes:$(cat "$built/classpath")" io.balsa.peers.Compare "$@" &
running=$!
code=0
wait "$running" || code=$?
running=
exit $code
