# What several steps of try.sh need: a local repository, a node, and programs to run.

fail() {
    echo "trial: $1" >&2
    exit 1
}

property() {
    sed -n "s|.*<$1>\(.*\)</$1>.*|\1|p" "$home/pom.xml"
}

# Prints a free port whose number plus 1000 is free too, as bin/node.sh --dev needs it.
free_port() {
    python3 - <<'PYTHON'
import socket
for attempt in range(100):
    with socket.create_server(("127.0.0.1", 0)) as first:
        port = first.getsockname()[1]
        try:
            socket.create_server(("127.0.0.1", port + 1000)).close()
        except (OSError, OverflowError):
            continue
        print(port)
        break
PYTHON
}

# Gives Maven a local repository that shares the downloads of the user's, but not its io/balsa.
use_empty_local_repository() {
    local folder
    rm -rf "$work/local"
    mkdir -p "$work/local/io"
    for folder in "$HOME"/.m2/repository/* "$HOME"/.m2/repository/io/*; do
        case ${folder#"$HOME"/.m2/repository/} in
            io | io/balsa | *'*') ;;
            *) ln -s "$folder" "$work/local/${folder#"$HOME"/.m2/repository/}" ;;
        esac
    done
    export MAVEN_OPTS="$maven_options -Dmaven.repo.local=$work/local"
}

# unpack FOLDER: unpacks the published distribution into a new folder, and sets distribution.
unpack() {
    rm -rf "$1"
    mkdir -p "$1"
    tar -xzf "$published/balsa/$version/balsa-$version.tar.gz" -C "$1"
    distribution=$1/balsa-$version
}

# start_node FOLDER: runs bin/node.sh --dev in a distribution or a clone, and sets http to its port for HTTP.
start_node() {
    local port
    port=$(free_port)
    http=$((port + 1000))
    : >"$work/node.log"
    (cd "$1" && exec bin/node.sh --dev --port "$port" >"$work/node.log" 2>&1) &
    node=$!
    for _ in $(seq 1800); do
        ! grep -q 'is ready' "$work/node.log" || return 0
        kill -0 "$node" || fail "the node has ended: $(cat "$work/node.log")"
        sleep 1
    done
    fail "the node is not ready: $(cat "$work/node.log")"
}

stop_node() {
    local running=${node:-}
    node=
    [ -z "$running" ] || { kill "$running" && wait "$running"; }
}

# block PAGE LANGUAGE NUMBER: prints that block of code of a page, with the port of the running node.
block() {
    awk -v start="\`\`\`$2" -v wanted="$3" '/^```$/ { inside = 0 } inside; $0 == start { inside = ++seen == wanted }' "$1" |
        sed "s/8051/$http/"
}

# run PROJECT EXPECTED WORD...: runs Java in a project, with target/classes and the jars in target/dependency.
run() {
    local project=$1 expected=$2
    shift 2
    (cd "$work/$project" && timeout 300 java -XX:TieredStopAtLevel=1 -cp 'target/classes:target/dependency/*' \
        -Dport="$(free_port)" "$@" >output 2>&1) && grep -qF "$expected" "$work/$project/output" ||
        fail "$project did not end well with '$expected': $(tail -n 30 "$work/$project/output")"
    echo "trial: $project runs with $(jars "$project" | wc -l) jars"
}

jars() {
    ls "$work/$1/target/dependency"
}

# sources PROJECT PROGRAM: gives a project the program in that folder beside try.sh, or the client of the manual.
sources() {
    mkdir -p "$work/$1/src/main/java"
    if [ "$2" = client ]; then
        block "$home/src/site/markdown/client.md" java 1 >"$work/$1/src/main/java/Invoice.java"
    else
        cp "$here/$2"/* "$work/$1/src/main/java"
    fi
}

run_client() {
    [ "$(jars "$1" | wc -l)" -eq 6 ] || fail "$1 has not six jars"
    run "$1" 'locked with fence' -Draft.client.timeout=1m Invoice
}

# run_projects TOOL: runs the projects that both Maven and Gradle build. The clients use the running node.
run_projects() {
    [ "$(cd "$work/$1" && echo */target/dependency/rocksdbjni-* | sed 's|/[^ ]*||g; s| scala3-persistence||')" = "persistence rocksdb" ] ||
        fail "other projects than persistence and rocksdb have rocksdbjni"
    [ "$(jars "$1/core" | wc -l)" -eq 26 ] || fail "the core has not 26 jars"
    ! jars "$1/spring-client" | grep -E 'balsa-core|pekko|scala' || fail "the Spring client has Pekko"

    local config=-Dconfig.file=$here/node.conf
    run_client "$1/client"
    run "$1/spring-client" 'visit 1' -Dbalsa.client.timeout=1m -Dbalsa.client.endpoints="http://127.0.0.1:$http" Main
    run "$1/core" 'visit 1' "$config" Main
    run "$1/kotlin" 'paid true, ann has 599, visit 1' "$config" MainKt
    run "$1/pekko" 'visit 1' "$config" Main
    run "$1/persistence" 'visit 1' -Draft.client.timeout=1m Main
    run "$1/rocksdb" 'visit 1' "$config" Main
    run "$1/server" 'visit 1' "$config" -Draft.http.embedded=on -Draft.http.port="$(free_port)" Main
    run "$1/testkit" 'visit 1' Main
    run "$1/spring" 'visit 1' -Dbalsa.mode=development -Dbalsa.client.timeout=1m Main
}
