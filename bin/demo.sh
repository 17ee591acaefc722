#!/bin/sh
# Starts a cluster, kills its leader, and shows that nothing is lost: bin/demo.sh [--keep] [--nodes N]
# shellcheck disable=SC2317
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
# shellcheck source=SCRIPTDIR/java.sh
. "$home/bin/java.sh"
find_jars

# The demonstration is mostly a client.
find_archive client

folder=$(mktemp -d "${TMPDIR:-/tmp}/balsa-demo.XXXXXX")
demo='' keep=false
case " $* " in *" --keep "*) keep=true ;; esac

# Runs at every end: leaves no process and no file, unless the demonstration succeeded and --keep was given.
clean() {
    code=$?
    trap '' HUP INT TERM
    [ -z "$demo" ] || kill -9 "$demo" 2>/dev/null || true
    if [ "$code" -ne 0 ] || [ "$keep" = false ]; then
        for pid in "$folder"/*.pid; do
            [ ! -f "$pid" ] || kill -9 "$(cat "$pid")" 2>/dev/null || true
        done
        rm -rf "$folder"
    fi
    rmdir "$folder" 2>/dev/null || true
    exit "$code"
}
trap clean EXIT
trap 'exit 130' HUP INT TERM

"$java" "@$home/bin/jvm-client.options" ${archive:+"-XX:SharedArchiveFile=$archive"} \
    -Dlogback.configurationFile="$home/conf/logback-client.xml" \
    -cp "$jars" io.balsa.cli.local.Demo --home "$home" --folder "$folder" "$@" &
# Runs in the background, because a shell that waits for a background process can be interrupted.
demo=$!
code=0
wait "$demo" || code=$?
demo=
exit $code
