#!/bin/sh
# Makes nodes and clients start faster: once where Balsa is unpacked, and again after an update of it or of Java.
usage() {
    cat <<'END'
usage: bin/cds.sh [--if-missing]

Starts a node and a client for some seconds, and saves what Java has learnt about their classes in lib/cds-…/, or in
~/.cache/balsa if lib cannot be written. From then on bin/node.sh and bin/client.sh use these files. They fit only this
version of Java and these jars: after an update of either, run this again. The first start from a terminal also runs it, in
the background. To turn this off, delete the files; with BALSA_ARCHIVE= in the environment they are neither used nor made.
With --if-missing it does nothing when the files exist, or BALSA_ARCHIVE is set.
Exit codes: 0 made, 2 usage or no Java, 6 no folder can be written, 70 the node or the client has failed, 130 interrupted.
After any code but 0 the old files are unchanged.
END
}
case $#:${1:-} in
    0: | 1:--if-missing) ;;
    1:--help | 1:-h) usage; exit 0 ;;
    *) usage >&2; exit 2 ;;
esac
set -eu
[ $# = 0 ] || [ -z "${BALSA_ARCHIVE+set}" ] || exit 0

home=$(readlink -f "$0")
home=${home%/bin/*}
. "$home/bin/java.sh"

fail() {
    echo "$2" >&2
    echo "hint: $3" >&2
    exit "$1"
}
# Settings in the environment belong to a real node, and may name its data folder.
for variable in $(env | sed -n 's/^\(RAFT_[A-Z0-9_]*\)=.*/\1/p'); do unset "$variable"; done
archive_folders
for place in "$beside" "$cache"; do
    if [ $# = 1 ] && [ -r "$place/node.jsa" ] && [ -r "$place/client.jsa" ]; then exit 0; fi
done
place=$beside
mkdir -p "$place" 2>/dev/null && [ -w "$place" ] || place=$cache
mkdir -p "$place" 2>/dev/null && [ -w "$place" ] ||
    fail 6 "neither $lib nor $cache can be written" "run this as the user who owns one of them"

# Java writes each archive into this folder, under a short name without spaces, because JAVA_OPTS is split at spaces.
work=$(mktemp -d "${TMPDIR:-/tmp}/balsa-cds.XXXXXX")
node=
# Runs at every end: leaves no process and no unfinished file.
clean() {
    code=$?
    trap '' HUP INT TERM
    [ -z "$node" ] || kill -9 "$node" 2>/dev/null || true
    rm -rf "$work" "$place/node.jsa.$$" "$place/client.jsa.$$"
    exit $code
}
trap clean EXIT
trap 'exit 130' HUP INT TERM
cd "$work"

failed() {
    cat out >&2
    fail 70 "$1" "its output is above"
}
# Runs a program without an existing archive, and lists the classes that it loads.
train() {
    BALSA_ARCHIVE='' JAVA_OPTS="-Xmx256m -XX:DumpLoadedClassList=$1.classes -Xlog:disable -Xlog:all=error:stderr"
    export BALSA_ARCHIVE JAVA_OPTS
    shift
    exec "$@"
}

# Starts a cluster of one node, at a port that depends on the process id and the attempt, so that a free one is found.
start() {
    port=$((20000 + ($$ + $1 * 977) % 20000))
    cat >node.conf <<END
raft { cluster-id = cds, node-id = n, peers.n = "pekko://raft@127.0.0.1:$port/user/raft", data-dir = "data$1" }
END
    (train node "$home/bin/node.sh" node.conf) >out 2>&1 &
    node=$!
    waited=0
    until grep -q ' is up: ' out; do
        if ! kill -0 "$node" 2>/dev/null; then
            ended=0
            wait "$node" || ended=$?
            node=
            return 1
        fi
        [ "$waited" -lt 300 ] || failed "the node has not come up in five minutes"
        waited=$((waited + 1))
        sleep 1
    done
}
tries=0
until start "$tries"; do
    tries=$((tries + 1))
    # Exit code 6: the address is in use.
    [ "$tries" -lt 5 ] && [ "$ended" = 6 ] || failed "the node has not come up"
done
printf '%s\n' 'put greeting hello' 'get greeting' status >verbs
for way in "actor 127.0.0.1:$port" "http http://127.0.0.1:$((port + 1000))"; do
    (train "${way% *}" "$home/bin/client.sh" --endpoints "${way#* }" --timeout 2m) <verbs >client.out 2>&1 || {
        mv client.out out
        failed "the client has failed"
    }
done
# Newer versions of Java number the classes of each list. Java 17 crashes when the joined list repeats lines.
sed -e '/ source: /d' -e 's/ id: .*//' actor.classes http.classes |
    cat -n | sort -s -u -k2 | sort -n | cut -f2- >client.classes
# For the classes of HTTP. The archive works without them too.
"$java" -cp "$lib/*" io.balsa.launcher.HealthCheck "http://127.0.0.1:$((port + 1000))/api/v1/kv/greeting" >/dev/null 2>&1 || true
# Waits until the node has warmed up, some seconds after its start. Only then has it used all classes that nodes use.
sleep 10
kill "$node"
wait "$node" || failed "the node has not ended in order"
node=

# Unlike an archive that a program writes at its exit, this kind also has old class files and ready objects of the JDK.
dump() {
    exec "$java" -Xshare:dump -XX:+UseG1GC -XX:SharedClassListFile="$1.classes" -XX:SharedArchiveFile="$1.jsa" -cp "$lib/*"
}
: >out
(dump node) >>out 2>&1 &
node=$!
(dump client) >>out 2>&1 || failed "Java has not made client.jsa"
ended=0
wait "$node" || ended=$?
node=
[ "$ended" = 0 ] || failed "Java has not made node.jsa"
for name in node client; do
    cp "$name.jsa" "$place/$name.jsa.$$"
done
for name in node client; do
    mv "$place/$name.jsa.$$" "$place/$name.jsa"
    ls -l "$place/$name.jsa"
done
# Removes archives of old versions. Keeps the newest three, because several versions of Java may be in use.
cd "$(dirname "$place")"
ls -dt cds-* | tail -n +4 | while IFS= read -r old; do rm -rf "./$old"; done
