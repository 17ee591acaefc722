#!/bin/sh
# Looks for inputs that break what reads bytes from outside: bin/fuzz.sh [SECONDS] [TARGET ...]; contributing.md says more.
# Without TARGET all run, two at a time. What is found is kept under src/test/resources, where the build tries it again.
# SEED=N in the environment has chance begin at N, so that the same inputs are tried again; otherwise others each time.
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
seconds=60
all='protocol.WireFuzzTest model.EntriesFuzzTest storage.SnapshotHeaderFuzzTest storage.StoreFileFuzzTest http.api.BodyFuzzTest config.ConfigFuzzTest client.tunnel.TunnelFuzzTest'
case ${1:-} in
    --help | -h)
        sed -n '2,4s/^# //p' "$0"
        echo "targets: $all"
        exit 0
        ;;
    [1-9]*)
        seconds=$1
        shift
        ;;
esac
for target; do
    case " $all " in
        *" $target "*) ;;
        *)
            echo "there is no target $target" >&2
            echo "hint: one of $all" >&2
            exit 2
            ;;
    esac
done
# shellcheck disable=SC2086
[ $# -gt 0 ] || set -- $all

. "$home/src/build/classes.sh"
if [ $# -gt 1 ]; then
    printf '%s\n' "$@" | xargs -n 1 -P 2 "$home/bin/fuzz.sh" "$seconds" || exit 1
    exit 0
fi
mkdir -p "$home/target/fuzz"
cd "$home/target/fuzz"
target=$1
echo "$target for $seconds s"
found=$home/src/test/resources/io/balsa/$(echo "$target" | tr . /)Inputs/read
mkdir -p "$found"
code=0
# A short run ends before the optimizing compiler pays off.
level=4
[ "$seconds" -ge 30 ] || level=1
# Jazzer also instruments the libraries that parse the bytes.
"$java" -Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=$level -cp "$classes" \
    com.code_intelligence.jazzer.Jazzer --target_class="io.balsa.$target" \
    --instrumentation_includes='io.balsa.**:com.fasterxml.jackson.**:com.typesafe.config.**' \
    -max_total_time="$seconds" -seed="${SEED:-0}" -artifact_prefix="$found/" >"$target.log" 2>&1 || code=$?
rmdir -p --ignore-fail-on-non-empty "$found" 2>/dev/null || true
[ "$code" -eq 0 ] || {
    tail -n 40 "$target.log" >&2
    echo "$target has found something; all of it: target/fuzz/$target.log" >&2
    exit 1
}
sed -n "s/^Done \([0-9]*\) runs.*/$target: \1 inputs/p" "$target.log"
