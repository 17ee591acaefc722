#!/bin/sh
# Runs one node in the foreground: bin/node.sh CONF [--check] [--print-config], or --dev for a single node without CONF.
# CONF is a file, or the name of one in conf/. JAVA_OPTS has more flags for the JVM, for example -Xmx4g.
set -eu

home=$(readlink -f "$0")
home=${home%/bin/*}
. "$home/bin/java.sh"

archive node

# G1 costs some speed on few cores, but has short pauses. A node always keeps the newest entries in memory for a while
# and then drops them. Other collectors stop the process to clean up after this, for as long as an election takes.
# When memory runs out, the process ends, and recovers from its disk at the next start.
# The second line is for JDK 24 and newer, which otherwise warn about Pekko; JDK 17 does not know the option.
# The compile commands are for code that runs most while a node starts: it reads the configuration, creates lambdas and
# fills maps. Compiled as early as other code, it would take up to half a second of each start on few cores. What
# commands need of it is compiled a moment later, because it is called all the time.
# The limits for inlining cut the work of the compiler to a third. Without them it copies Pekko's code into every caller,
# and takes a third of two cores during the first minute of load.
exec "$java" \
    -XX:+UseG1GC -XX:MaxGCPauseMillis=50 -XX:+ExitOnOutOfMemoryError -Xshare:auto \
    -XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow \
    -XX:MaxInlineLevel=4 -XX:FreqInlineSize=60 -XX:InlineSmallCode=500 -XX:C1MaxInlineSize=10 -XX:C1MaxInlineLevel=2 \
    -XX:CompileCommand=quiet \
    '-XX:CompileCommand=CompileThresholdScaling,com/typesafe/config/impl/*.*,5.0' \
    '-XX:CompileCommand=CompileThresholdScaling,java/lang/*.*,10.0' \
    '-XX:CompileCommand=CompileThresholdScaling,java/util/*.*,10.0' \
    '-XX:CompileCommand=CompileThresholdScaling,jdk/internal/org/objectweb/asm/*.*,10.0' \
    '-XX:CompileCommand=CompileThresholdScaling,sun/invoke/util/*.*,10.0' \
    ${archive:+"-XX:SharedArchiveFile=$archive"} ${archive:+"-Xlog:cds*=off"} \
    -Dbalsa.home="$home" -Dlogback.configurationFile="$home/conf/logback.xml" \
    ${JAVA_OPTS:-} \
    -cp "$lib/*" io.balsa.launcher.Main "$@"
