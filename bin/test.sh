#!/bin/sh
# Runs chosen tests of any tier after a change: bin/test.sh [--maven] [-DPROPERTY=VALUE]... CLASS[#METHOD]...
# It compiles only what has changed since the last Maven build, into target/changed, and checks no style.
# With --maven, Maven builds everything and runs the tests. That is slower, and is automatic for tests that need it.
# Exit codes: 0 the tests have passed, 1 a test or the compiler has failed, 2 usage.
# shellcheck disable=SC2046,SC2086
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
cd "$home"
. bin/java.sh
PATH=$PATH:$home/target/nginx/usr/sbin

# These tests have another class path, or examine the jars and archives that Maven builds.
of_the_build='^src/spring/|/architecture/|/it/(distribution|platform)/|(Jars?|PekkoVersions|Scala3)IT\.|/LinkageTest\.'
maven='' names='' selectors=''
for word; do
    shift
    case $word in
        --help | -h) sed -n '2,5s/^# //p' bin/test.sh && exit 0 ;;
        --maven) maven=yes && continue ;;
        -D*) set -- "$@" "$word" && continue ;;
        *[!A-Za-z0-9_#]*) fail "$word is not an option or the name of a test" "write LeaderTest, or LeaderTest#METHOD" ;;
        *#*) method=${word#*#} ;;
        *) method='.+' ;;
    esac
    files=$(find src/test/java src/spring/test/java -name "${word%%#*}.java" \( -name '*Test.java' -o -name '*IT.java' \))
    [ -n "$files" ] || fail "there is no test ${word%%#*}" "name a class of src/test/java without its package"
    parents=$(sed -n 's/^[a-z ]*class [^ ]* extends \([A-Za-z]*\).*/-o -name \1.java/p' $files)
    grep -Eq " $method\(" $files $(find src/test/java -false $parents) ||
        fail "${word%%#*} has no method $method" "leave out #$method to run the whole class"
    ! echo "$files" | grep -Eq "$of_the_build" || maven=yes
    names="$names $word"
    for class in $(echo "$files" | sed 's|.*/test/java/||; s|\.java$||; s|/|.|g'); do
        selectors="$selectors --select-class=$class --include-methodname=$class(\\W.+|)#$method"
    done
done
[ -n "$names" ] || fail "no test is named" "for example: bin/test.sh LeaderTest"

# A chosen test must not pass by skipping itself when a program of .ci/install is missing.
set -- $(printf -- '-Dbalsa.%s=required ' browser namespaces promtool pekko-versions loop-devices windows) "$@"

if [ -n "$maven" ]; then
    integration=$(printf '%s\n' $names | grep -E '^[^#]*IT(#|$)' | paste -s -d , -)
    unit=$(printf '%s\n' $names | grep -Ev '^[^#]*IT(#|$)' | paste -s -d , -)
    phase=${integration:+verify}
    rm -rf target/*/*-reports
    mvn -B -ntp -Pquick,all,soak -Dtest="${unit:-none}" -Dit.test="${integration:-none}" \
        -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false "$@" "${phase:-test}"
    grep -qs '<testcase' target/*/*-reports/TEST-*.xml || fail "no test has matched$names" "check the name of the method"
    exit 0
fi

. src/build/changed.sh
case $names in *IT | *IT[\ \#]*) update_distribution ;; esac
exec "$java" -ea -Xmx1g -XX:+UseSerialGC -XX:MetaspaceSize=256m -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m \
    -Djava.net.preferIPv4Stack=true -Dbalsa.distribution="$distribution" "$@" -cp "$classes" \
    org.junit.platform.console.ConsoleLauncher execute --disable-banner --fail-if-no-tests --exclude-tag=jazzer \
    $([ -t 1 ] || echo --disable-ansi-colors) $selectors
