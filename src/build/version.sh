#!/bin/sh
# Prints the version of this tree, which is that of src/bom/pom.xml. With an argument it sets that version in the POMs,
# the image, the chart and the pages: src/build/version.sh [VERSION]. Image and chart get it without -SNAPSHOT.
set -eu
cd "$(dirname "$0")/../.."

if [ $# -eq 0 ]; then
    exec sed -n 's|^  <version>\(.*\)</version>$|\1|p' src/bom/pom.xml
fi
if [ $# -gt 1 ] || ! printf '%s\n' "$1" | grep -Eqx '[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?'; then
    echo "$* is not a version" >&2
    echo "hint: write it like 1.2.3, 1.2.3-RC1 or 1.2.3-SNAPSHOT" >&2
    exit 2
fi

new=$1 image=${1%-SNAPSHOT}
old=$(src/build/version.sh | sed 's/\./\\./g')
changed=$(mktemp)
trap 'rm -f "$changed"' EXIT

# The number changes only beside the name of Balsa, because a library or a page about a release may have the same one.
find pom.xml README.md conf src -type f \( -name pom.xml -o -name '*.md' -o -path 'conf/*' \) | while read -r file; do
    sed -e "/<artifactId>balsa[^<]*</{n;s|<version>$old<|<version>$new<|;}" \
        -e "s|balsa-$old|balsa-$new|g" \
        -e "/\"io.balsa\" %/s|\"$old\"|\"$new\"|" \
        -e "s|balsa:${old%-SNAPSHOT}|balsa:$image|g" \
        -e "s|^version: ${old%-SNAPSHOT}\$|version: $image|" \
        -e "s|^appVersion: ${old%-SNAPSHOT}\$|appVersion: $image|" "$file" >"$changed"
    cmp -s "$changed" "$file" || cat "$changed" >"$file"
done
