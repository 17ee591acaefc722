#!/usr/bin/env bash
# Releases the last commit into a folder, and installs it as users do: src/test/release/try.sh [STEP ...]
#
#   publish  runs bin/release.sh with a key that is made for the trial, and checks what it has published
#   again    releases a clone of the commit with another time zone, locale and umask: the bytes must be equal
#   bundle   writes the bundle for Maven Central from a clone without placeholders, and checks its files
#   archive  unpacks the distribution, and runs the demo, a node, the client, the README's program and the shopping cart
#   clone    does the same in a clone from a Git URL, and installs that for a client and the tutorial
#   maven    builds a fresh project of each kind against the release, in Java, Kotlin and Scala, and runs it
#   gradle   does the same with Gradle, in Java and Kotlin
#
# Without STEP all run, and the first failure ends the run. All but clone and bundle need the files of publish.
# It needs gpg, Python 3, and gradle or micromamba. Nothing of Balsa is read from ~/.m2 or written there.
#
#   TRIAL  a folder for the files, which is kept, so that a later run can repeat single steps
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
home=$(cd "$here/../../.." && pwd)

steps='publish again bundle archive clone maven gradle'
for step; do
    [[ " $steps " == *" $step "* ]] || { sed -n '2,15s/^# \?//p' "$0" >&2 && exit 2; }
done
[ $# -gt 0 ] || set -- $steps

version=$("$home/src/build/version.sh")
version=${version%-SNAPSHOT}
kotlin=2.4.21
work=$(realpath -m "${TRIAL:-$(mktemp -d)}")
published=$work/repository/io/balsa
mkdir -p "$work"
export GNUPGHOME=$work/keys
maven_options="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"

finish() {
    local code=$?
    stop_node || true
    [ ! -d "$GNUPGHOME" ] || gpgconf --kill gpg-agent || true
    if [ "$code" -ne 0 ]; then
        echo "trial: failed; its files are in $work" >&2
    elif [ -z "${TRIAL:-}" ]; then
        rm -rf "$work"
    fi
}

for file in "$here"/steps/*.sh; do
    . "$file"
done
trap finish EXIT

for step; do
    began=$SECONDS
    use_empty_local_repository
    "step_$step"
    stop_node
    echo "trial: $step has passed after $((SECONDS - began)) s"
done
