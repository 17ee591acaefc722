#!/usr/bin/env bash
# Fetches the libraries for PekkoVersionsIT into target/pekko-versions: the newest Pekko that Balsa refuses as too old,
# and both ends of the range that it supports.
set -euo pipefail
cd "$(dirname "$0")/../../.."

rm -rf target/pekko-versions
for version in 1.0.3 1.1.0 1.7.1; do
    MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1" mvn -B -q -f src/test/pekko-versions/pom.xml \
        dependency:copy-dependencies -Dpekko.version="$version" -DoutputDirectory="$PWD/target/pekko-versions/$version"
done

# The compiler for Scala3IT.
mvn -B -q -f src/test/pekko-versions/scala3.xml \
    dependency:copy-dependencies -DoutputDirectory="$PWD/target/pekko-versions/scalac"
