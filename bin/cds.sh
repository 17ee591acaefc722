#!/bin/sh
# Makes nodes and clients start faster. Run it after you unpack Balsa, and after each update of Balsa or Java.
# shellcheck disable=SC2012,SC2015,SC2086
usage() {
    cat <<'END'
usage: bin/cds.sh [--if-missing] [--no-aot]

Runs three nodes and a client for a few seconds, and saves a class archive in lib/cds-…/, or in ~/.cache/balsa if lib is
read-only. bin/node.sh and bin/client.sh then use the archive, as long as the JDK and the jars stay the same.
The nodes also run under load for half a minute, to create an ahead-of-time cache, unless you pass --no-aot.
To stop using the archive, delete it, or set BALSA_ARCHIVE to an empty value.
With --if-missing, the script does nothing if the archive exists or BALSA_ARCHIVE is set.
Exit codes: 0 created, 2 usage or no Java, 6 no folder is writable or the jars are unfit, 70 a node or the client
failed, 130 interrupted.
A failed run leaves no incomplete file.
END
}
always=true aot=true
for option; do
    case $option in
        --if-missing) always=false ;;
        --no-aot) aot=false ;;
        --help | -h) usage; exit 0 ;;
        *) usage >&2; exit 2 ;;
    esac
done
set -eu
$always || [ -z "${BALSA_ARCHIVE+set}" ] || exit 0

home=$(readlink -f "$0")
home=${home%/bin/*}
# shellcheck source=SCRIPTDIR/java.sh
. "$home/bin/java.sh"
find_jars

fail() {
    echo "$2" >&2
    echo "hint: $3" >&2
    exit "$1"
}
# Settings in the environment belong to a real node, and may name its data folder or its ports.
unset NODE_JAVA_OPTS CLIENT_JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
for variable in $(env | sed -n 's/^\(RAFT_[A-Z0-9_]*\)=.*/\1/p'); do unset "$variable"; done
archive_folders
remove_drafts
for place in "$beside" "$cache"; do
    $always || [ ! -r "$place/client.jsa" ] || exit 0
done
outside=$("$java" -XX:TieredStopAtLevel=1 -Xlog:disable -cp "$jars" io.balsa.launcher.ArchivedJars)
[ -z "$outside" ] ||
    fail 6 "the Class-Path of a jar names $outside, whose changes an archive would hide" "move its jars into $lib"
place=$beside
mkdir -p "$place" 2>/dev/null && [ -w "$place" ] || place=$cache
mkdir -p "$place" 2>/dev/null && [ -w "$place" ] ||
    fail 6 "neither $lib nor $cache can be written" "run this as the user who owns one of them"

# Java writes its lists into this folder, under short names without spaces, because JAVA_OPTS is split at spaces.
work=$(mktemp -d "${TMPDIR:-/tmp}/balsa-cds.XXXXXX")
running=
# Runs at every end: leaves no process and no unfinished file.
clean() {
    code=$?
    trap '' HUP INT TERM
    [ -z "$running" ] || kill -9 $running 2>/dev/null || true
    rm -rf "$work" "$place"/node.*.$$
    exit $code
}
trap clean EXIT
trap 'exit 130' HUP INT TERM
cd "$work"

failed() {
    cat ./*.out >&2
    fail 70 "$1" "its output is above"
}
# Gives a draft its name. Java crashes on an archive with missing bytes, so the draft must be on disk first.
publish() {
    sync "$place/$1.$$" 2>/dev/null || sync
    began_with=$key
    archive_folders
    [ "$key" = "$began_with" ] || fail 6 "the jars in $lib have changed meanwhile" "run this script again"
    mv "$place/$1.$$" "$place/$1"
}
# Runs a program without an existing archive, and lists the classes that it loads.
train() {
    BALSA_ARCHIVE='' JAVA_OPTS="-Xmx256m -XX:TieredStopAtLevel=1 -XX:DumpLoadedClassList=$1.classes -Xlog:disable -Xlog:all=error:stderr"
    export BALSA_ARCHIVE JAVA_OPTS
    shift
    exec "$@"
}

# Starts a cluster of three nodes, so that links between nodes and votes are in the archive. The ports depend on the
# process id and the attempt, so that free ones are found.
start() {
    port=$((20000 + ($$ * 3 + $1 * 977) % 11000))
    peers=
    for n in 0 1 2; do peers="$peers peers.n$n = \"pekko://raft@127.0.0.1:$((port + n))/user/raft\","; done
    for n in 0 1 2; do
        echo "raft { cluster-id = cds, node-id = n$n, $peers data-dir = data$1 }" >"n$n.conf"
        : >"n$n.out"
        ("$2" "n$n" "$home/bin/node.sh" "n$n.conf") >"n$n.out" 2>&1 &
        running="$running $!"
    done
    waited=0
    until [ "$(cat n?.out | grep -c -e ' is up: ' -e ' serves HTTP ')" = 6 ]; do
        for node in $running; do
            kill -0 "$node" 2>/dev/null && continue
            ended=0
            wait "$node" || ended=$?
            kill -9 $running 2>/dev/null || true
            wait
            running=
            return 1
        done
        [ "$waited" -lt 300 ] || failed "the nodes have not come up in five minutes"
        waited=$((waited + 1))
        sleep 1
    done
}
# start_with FUNCTION: the function runs each node.
start_with() {
    rm -rf data?
    tries=0
    until start "$tries" "$1"; do
        tries=$((tries + 1))
        # Exit code 6: the address is in use.
        [ "$tries" -lt 5 ] && [ "$ended" = 6 ] || failed "a node has not come up"
    done
}
# One after the other, so that a leader transfers its leadership.
stop() {
    for node in $running; do
        kill "$node" && wait "$node" || failed "a node has not ended in order"
        running=${running#" $node"}
    done
}

start_with train
printf '%s\n' 'put greeting hello' 'get greeting' status >verbs
for way in "actor 127.0.0.1:$port" "http http://127.0.0.1:$((port + 1000))"; do
    (train "${way% *}" "$home/bin/client.sh" --endpoints "${way#* }" --timeout 2m) <verbs >client.out 2>&1 ||
        failed "the client has failed"
done
# For the classes of locks and of HTTP's routes. The archive works without them too.
(train lock "$home/bin/client.sh" --endpoints "http://127.0.0.1:$((port + 1000))" --timeout 2m lock cds -- true) \
    </dev/null >/dev/null 2>&1 || : >lock.classes
"$java" -cp "$jars" io.balsa.launcher.HealthCheck "http://127.0.0.1:$((port + 1000))/api/v1/kv/greeting" >/dev/null 2>&1 || true
stop

# Joins the lists, without the numbers that Java gives the classes of each.
sed -e '/ source: /d' -e 's/ id: .*//' ./*.classes | awk '!seen[$0]++' >classes

# Unlike an archive that a program writes at its exit, this kind also has old class files and ready objects of the JDK.
rm ./*.out
"$java" -Xshare:dump -XX:+UseG1GC --enable-native-access=ALL-UNNAMED -XX:SharedClassListFile=classes \
    -XX:SharedArchiveFile=node.jsa -cp "$jars" >dump.out 2>&1 || failed "Java has not made the archive"
cp classes "$place/classes" # for archives of other programs, which have another class path
printf '%s\n' "$jars" >"$place/class-path" # for programs that use this archive
cp node.jsa "$place/node.jsa.$$"
publish node.jsa
# Node and client have the same class path, so one archive serves both.
ln -sf node.jsa "$place/client.jsa"
ls -l "$place/node.jsa"

# Removes archives of old versions. Keeps the newest three, because several versions of Java may be in use.
cd "$(dirname "$place")"
ls -dt cds-* | tail -n +4 | while IFS= read -r old; do rm -rf "./$old"; done

$aot || exit 0

# Java can also keep what its compiler has learnt. The node n0 records that, as a follower and as the leader.
profile() {
    export BALSA_ARCHIVE=node.jsa JAVA_OPTS="-Xmx256m -XX:TieredStopAtLevel=1"
    [ "$1" != n0 ] || BALSA_ARCHIVE='' JAVA_OPTS="-Xmx512m -XX:TieredStopAtLevel=4 -XX:AOTMode=record -XX:AOTConfiguration=profiles"
    export NODE_JAVA_OPTS=-Draft.storage.sync=off # a real node may be using the same disk
    shift
    exec "$@"
}
cd "$work"
rm -f "$place/node.aot"
failed() {
    tail -n 5 ./*.out >&2
    echo "there is no ahead-of-time cache, because $1; the nodes use the class archive" >&2
    exit 0
}
start_with profile
# A transfer may fail on a slow machine. The cache then only knows less.
ask() {
    for verb; do
        (profile client "$home/bin/client.sh" --endpoints "http://127.0.0.1:$((port + 1000))" --timeout 2m $verb) \
            </dev/null >>client.out 2>&1 || true
    done
}
ask 'put greeting hello' 'leader transfer n1' 'bench --seconds 15' 'leader transfer n0' 'bench --seconds 15'
# The node n0 is the first candidate when n2 fails. With that election in the cache, a node needs no warm-up for it.
ask 'leader transfer n2' 'put greeting hello'
kill -9 "${running##* }" && wait "${running##* }" 2>/dev/null || true
running=${running% *}
ask 'put greeting hello'
stop
# Without machine code, because an image may run on another kind of processor.
"$java" -XX:+UseG1GC -Xmx512m --enable-native-access=ALL-UNNAMED -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching \
    -XX:AOTMode=create -XX:AOTConfiguration=profiles -XX:AOTCache="$place/node.aot.$$" -cp "$jars" >dump.out 2>&1 ||
    failed "Java has failed"
publish node.aot
ls -l "$place/node.aot"
