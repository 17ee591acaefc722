#!/bin/sh
# Runs one node in the foreground: bin/node.sh CONF [--check] [--print-config], or --dev for a single node without CONF.
# CONF is a file, or the name of one in conf/. JAVA_OPTS has more flags for the JVM, for example -Xmx4g.
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
. "$home/bin/java.sh"

archive node
[ -n "$archive" ] || stale_archive node
node_paths
# An agent would leave the classes of the boot class path alone. The archive fits only that path.
case "${JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
    *-javaagent:*) [ -z "$boot" ] || boot= classpath="$lib/*" archive= ;;
esac

# Succeeds if a control group gives this process less than one core, as the CPU limit of a container does.
has_less_than_a_core() {
    [ -r /proc/self/cgroup ] || return 1
    while IFS=: read -r _ controllers group; do
        case ,$controllers, in
            ,,) top=/sys/fs/cgroup ;;
            *,cpu,*) top=/sys/fs/cgroup/cpu ;;
            *) continue ;;
        esac
        group=$top${group%/}
        while [ "${#group}" -ge "${#top}" ]; do
            quota=max
            { read -r quota period <"$group/cpu.max" ||
                { read -r period <"$group/cpu.cfs_period_us" && read -r quota <"$group/cpu.cfs_quota_us"; }; } 2>/dev/null || :
            case $quota in
                '' | *[!0-9]*) ;;
                *) [ "$quota" -ge "$period" ] || return 0 ;;
            esac
            group=${group%/*}
        done
    done </proc/self/cgroup
    return 1
}

# With less than a core, the optimizing compiler would take much of the node's time for minutes after each start.
compiler=
! has_less_than_a_core || compiler=-XX:TieredStopAtLevel=1

# G1 costs some speed on few cores, but has short pauses. A node always keeps the newest entries in memory for a while
# and then drops them. Other collectors stop the process to clean up after this, for as long as an election takes.
# When memory runs out, the process ends, and recovers from its disk at the next start.
# MetaspaceSize has room for all classes, so that loading them causes no collection.
# The second line is for JDK 24 and newer, which otherwise warn about Pekko; JDK 17 does not know the option.
# The compile commands are for code that runs most while a node starts: it reads the configuration, creates lambdas and
# fills maps. Compiled as early as other code, it would take up to half a second of each start on few cores. What
# commands need of it is compiled a moment later, because it is called all the time.
# The limits for inlining cut the work of the compiler to a third. Without them it copies Pekko's code into every caller,
# and takes a third of two cores during the first minute of load.
exec "$java" \
    -XX:+UseG1GC -XX:MaxGCPauseMillis=50 -XX:+ExitOnOutOfMemoryError -XX:MetaspaceSize=96m -Xshare:auto $compiler \
    -XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow $native \
    -XX:MaxInlineLevel=4 -XX:FreqInlineSize=60 -XX:InlineSmallCode=500 -XX:C1MaxInlineSize=10 -XX:C1MaxInlineLevel=2 \
    -XX:CompileCommand=quiet \
    '-XX:CompileCommand=CompileThresholdScaling,com/typesafe/config/impl/*.*,5.0' \
    '-XX:CompileCommand=CompileThresholdScaling,java/lang/*.*,10.0' \
    '-XX:CompileCommand=CompileThresholdScaling,java/util/*.*,10.0' \
    '-XX:CompileCommand=CompileThresholdScaling,jdk/internal/org/objectweb/asm/*.*,10.0' \
    '-XX:CompileCommand=CompileThresholdScaling,sun/invoke/util/*.*,10.0' \
    ${archive:+"-XX:SharedArchiveFile=$archive"} ${archive:+"-Xlog:cds*=off"} ${archive:+"-Dbalsa.archive=$archive"} \
    -Dbalsa.home="$home" -Dbalsa.lib="$lib" -Dlogback.configurationFile="$home/conf/logback.xml" \
    ${JAVA_OPTS:-} \
    ${boot:+"-Xbootclasspath/a:$boot"} -cp "$classpath" io.balsa.launcher.Main "$@"
