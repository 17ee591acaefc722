#!/usr/bin/env bash
# Publishes the last commit as a release: the BOM, the distribution, and each artifact with its sources, Javadoc and bill
# of materials (CycloneDX). Each file gets checksums. With the same JDK and Maven, a commit always gives the same bytes.
#
#   bin/release.sh VERSION REPOSITORY [OPTION OF MAVEN]...
#
# REPOSITORY is a folder, or ID::URL, where ID names a server in Maven's settings.xml. All files are signed with the
# default key of gpg; -Dgpg.keyname=KEY takes another, and -Dgpg.skip none. No test runs: see .ci/run.
set -euo pipefail
home=$(cd "$(dirname "$0")/.." && pwd)

fail() {
    echo "$1" >&2
    echo "hint: $2" >&2
    exit 2
}

[ $# -ge 2 ] && [[ $2 != -* ]] ||
    fail "usage: bin/release.sh VERSION FOLDER|ID::URL [OPTION OF MAVEN]..." \
        "try it without a key: bin/release.sh 1.2.3 /tmp/repository -Dgpg.skip"
version=$1 repository=$2
shift 2

[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$ && $version != *SNAPSHOT ]] ||
    fail "$version is not the version of a release" "write it like 1.2.3 or 1.2.3-RC1"
git -C "$home" rev-parse -q --verify HEAD >/dev/null || fail "$home has no commit" "run this in a clone of the project"
[ -z "$(git -C "$home" status --porcelain)" ] ||
    fail "$home has changes that are not committed, and the release would lack them" "commit or stash them"
case $repository in
    *::*)
        ! grep -q 'https://balsa\.io' "$home/src/bom/pom.xml" ||
            fail "src/bom/pom.xml has placeholders, and a release never changes" "set its url, developers and scm"
        ;;
    *://*) fail "$repository has no id" "write ID::$repository, where ID names a server in Maven's settings.xml" ;;
    *)
        [ ! -e "$repository/io/balsa/balsa-bom/$version" ] ||
            fail "$repository has $version already, and a release never changes" "choose another version"
        mkdir -p "$repository"
        repository=folder::file://$(cd "$repository" && pwd)
        ;;
esac

# The version is set in a copy, so the clone and its target folder stay as they are.
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
umask 022 # a jar has the modes of its files
git -C "$home" -c tar.umask=022 archive HEAD | tar -x -C "$copy"
"$copy/src/build/version.sh" "$version"

# Nothing is uploaded until everything is built and signed.
(cd "$copy" && mvn -ntp -b singlethreaded -Prelease,distribution -Dmaven.test.skip -Dmaven.install.skip -DdeployAtEnd \
    -Daether.checksums.algorithms=SHA-1,MD5,SHA-256,SHA-512 -DaltDeploymentRepository="$repository" "$@" deploy)
echo "published commit $(git -C "$home" rev-parse --short HEAD) as $version in ${repository#*::}"
