#!/bin/sh
# Runs real threads under Fray, which chooses their schedule: bin/schedules.sh [--seeds N] [--seed S] [SCENARIO ...]
# Fray needs Linux on x86-64 and exactly Java 25.
# Exit codes: 0 all has passed, 1 a seed has failed, 2 usage, or something is missing.
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
seed=1 seeds=0
while [ $# -gt 0 ]; do
    case $1:${2:-} in
        --help:* | -h:*) sed -n '2,4s/^# //p' "$0" && exit 0 ;;
        -*:*[!0-9]* | -*:) break ;;
        --seed:*) seed=$2 ;;
        --seeds:*) seeds=$2 ;;
        *) break ;;
    esac
    shift 2
done

. "$home/src/build/classes.sh"
case ${1:-} in -*) fail "$1 is no option, or has no number" "bin/schedules.sh --help" ;; esac
sources=$home/src/test/schedules
work=$home/target/schedules
jdk=$(readlink -f "$(command -v "$java")")
jdk=${jdk%/bin/java}
quick='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'

[ "$version" = 25 ] || fail "Fray does not support Java $version" "set JAVA_HOME to a JDK 25"

# The hooks are for one build of the JDK.
key=$(cat "$jdk/release" "$sources/pom.xml" "$sources/InstrumentJdk.java" | cksum)
if [ "$(cat "$work/key" 2>/dev/null)" != "$key" ]; then
    echo "preparing Fray, once" >&2
    rm -rf "$work/key" "$work/lib" "$work/base" "$work/classes"
    # shellcheck disable=SC2086
    MAVEN_OPTS="${MAVEN_OPTS:-} $quick" mvn -B -q -f "$sources/pom.xml" dependency:copy-dependencies \
        -Dmdep.stripVersion -DoutputDirectory="$work/lib" >&2 &&
        "$jdk/bin/java" $quick -cp "$work/lib/*" "$sources/InstrumentJdk.java" "$work/base" &&
        (cd "$work/base" && "$jdk/bin/jar" xf ../lib/fray-runtime.jar org) &&
        (cd "$work/lib" && "$jdk/bin/jar" xf fray-jvmti-linux-x8664.jar libjvmti.so) ||
        fail "Fray could not be prepared" "the output above says why"
    echo "$key" >"$work/key"
fi
[ "$work/classes/Explore.class" -nt "$sources/Explore.java" ] ||
    "$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$classes:$work/lib/*" -d "$work/classes" \
        "$sources/Explore.java"

# With one processor the JDK does not spin, and with this source of entropy SecureRandom takes the same steps each time.
# BALSA_PLANTED has the classes of a planted bug.
# shellcheck disable=SC2086
exec "$jdk/bin/java" $quick -Xmx1g -Xshare:off -XX:ActiveProcessorCount=1 \
    --add-opens java.base/java.util.concurrent=ALL-UNNAMED --add-opens java.base/jdk.internal.vm=ALL-UNNAMED \
    --patch-module java.base="$work/base" --add-exports java.base/org.pastalab.fray.runtime=ALL-UNNAMED \
    -agentpath:"$work/lib/libjvmti.so" -javaagent:"$work/lib/fray-instrumentation-agent.jar" \
    -Dfray.workDir="$work/report" -Dfray.transformation.excludePrefixes=Explore,org.slf4j,scala,org.apache.pekko \
    -Dslf4j.provider=io.balsa.schedule.FailingLog -Dslf4j.internal.verbosity=WARN \
    -Djava.security.egd=file:/dev/./urandom \
    -cp "${BALSA_PLANTED:+$BALSA_PLANTED:}$work/classes:$classes:$work/lib/*" Explore "$seed" "$seeds" "$@"
