# Sourced by the other scripts in this folder, which set home to the folder above it. Finds Java. In a source tree it
# also builds the distribution if there is none or the sources are newer. Sets java, and lib to the folder of jars; or
# ends with an error. With lib=none it looks for no jars.

fail() {
    echo "$1" >&2
    echo "hint: $2" >&2
    exit 2
}

java=${JAVA_HOME:+$JAVA_HOME/bin/}java
command -v "$java" >/dev/null || fail "there is no $java" "install a JDK, 17 or newer, or set JAVA_HOME to one"
# The release file of a JDK has its version. To read it takes a hundredth of the time of java -version.
release=$(readlink -f "$(command -v "$java")")
release=${release%/bin/*}/release
version=
if [ -r "$release" ]; then
    while [ -z "$version" ] && IFS='="' read -r name _ value; do
        [ "$name" != JAVA_VERSION ] || version=${value%%[!0-9]*}
    done <"$release"
fi
[ -n "$version" ] || version=$("$java" -version 2>&1 | sed -n 's/^.* version "\([0-9]*\).*/\1/p')
[ "${version:-0}" -ge 17 ] || fail "$java is version ${version:-unknown}" "set JAVA_HOME to a JDK, 17 or newer"
# JDK 24 and newer warn when RocksDB or the terminal loads native code. The option would slow the start of older ones.
native=
[ "$version" -lt 24 ] || native=--enable-native-access=ALL-UNNAMED

# File names are bytes in the shell and text in Java. If no locale is set, as under cron and in containers, or one that
# this machine does not have, Java knows only ASCII and finds no file with another letter in its path. Any other locale
# of the user stays, because the names of existing files are in its encoding.
case $(locale charmap 2>&1) in
    *ASCII* | ANSI* | 646 | *[[:space:]]*)
        export LC_ALL=C.UTF-8
        [ "$(locale charmap 2>&1)" = UTF-8 ] || LC_ALL=en_US.UTF-8 # some systems have only this one
        ;;
esac

# Succeeds if the distribution of this source tree exists and no source is newer. The build creates the archive last.
# The jars in it have a fixed date, so that the same sources give the same archive.
built() {
    lib=$home/target/balsa-$("$home/src/build/version.sh")/lib
    archive=${lib%/lib}.tar.gz
    [ -f "$archive" ] && [ -d "$lib" ] || return 1
    [ -z "$(find "$home/pom.xml" "$home/src/bom" "$home/src/client" "$home/src/core" "$home/src/rocksdb" \
        "$home/src/server" -newer "$archive" | head -n 1)" ]
}

# Prints each new step of Maven, and a line every ten seconds: on a new machine it downloads plugins and libraries
# first, which takes a minute or two. The last line of its input is Maven's exit code.
steps() {
    step='starting Maven' fetched=0
    while IFS= read -r line; do
        case $line in
            'exit '*) return "${line#exit }" ;;
            still) echo "  still $step" ;;
            '[ERROR]'*) echo "$line" ;;
            *'Downloaded from '*)
                fetched=$((fetched + 1))
                step="fetching plugins and libraries (file $fetched)"
                [ "$fetched" -ne 1 ] || echo "  $step"
                ;;
            *'Compiling '*' source file'*)
                step=${line#*Compiling }
                step="compiling ${step%% with *}"
                echo "  $step"
                ;;
            *'--- '*jar*:jar' '*)
                step=packing
                echo "  $step"
                ;;
        esac
    done >&2
    return 1
}

# maven WORD...: runs Maven on this tree, without its linters, and one module at a time for the sake of its progress.
maven() {
    {
        # This loop ends by itself when the reader of the pipe is gone.
        while sleep 10 >/dev/null && echo still; do :; done 2>/dev/null &
        code=0
        mvn -B -b singlethreaded -f "$home/pom.xml" -Dspotless.check.skip -Dcheckstyle.skip "$@" 2>&1 || code=$?
        printf '\nexit %s\n' "$code" # Maven may end without a line feed
    } | steps
}

# Scripts that start at the same time must not build at the same time. The link is a lock, and names the process that
# builds.
build() {
    command -v mvn >/dev/null || fail "there is no mvn to build with" "install Maven, or use a release"
    mkdir -p "$home/target"
    lock=$home/target/building
    until ln -s $$ "$lock" 2>/dev/null; do
        builder=$(readlink "$lock") || continue
        kill -0 "$builder" 2>/dev/null || rm -f "$lock"
        sleep 1
    done
    trap 'rm -f "$lock"' EXIT
    trap 'exit 2' HUP INT TERM
    if ! built; then
        echo "building $home, once; the first time takes a minute or two" >&2
        maven -Dmaven.test.skip -Pdistribution -pl src/server -am package ||
            fail "the build has failed" "run it by itself: mvn -DskipTests package"
        new=true
    fi
    rm -f "$lock"
    trap - EXIT HUP INT TERM
    built || fail "the build has left no distribution under $home/target" "mvn clean package"
}

new=false
if [ "${lib:-}" = none ]; then
    lib=
elif [ -d "$home/lib" ]; then
    lib=$home/lib new=true
    [ "$(printf '%.0s.' "$lib"/balsa-core-*.jar)" = . ] ||
        fail "$lib has the jars of two versions of Balsa" "unpack the distribution into an empty folder"
    for jar in "$lib"/balsa*.jar; do :; done
    [ -e "$jar" ] ||
        fail "$lib has no jars of Balsa" "put your jars into the lib of an unpacked distribution, and run its scripts"
else
    built || build
fi

# Divides the jars of a node between boot, for -Xbootclasspath/a, and classpath. The JVM reads classes from the first by
# itself and does not verify them, which saves a quarter of a node's start. RocksDB needs an ordinary class loader to find
# its native library. So may any jar that is not of the distribution, and then all are on the class path. An empty class
# path would be the current folder.
node_paths() {
    boot= classpath=
    for jar in "$lib"/*.jar; do
        name=${jar##*/}
        case ${name%%[-_][0-9]*} in
            balsa-rocksdb | rocksdbjni) classpath=$classpath${classpath:+:}$jar ;;
            balsa | balsa-core | HdrHistogram | agrona | asn-one | config | jline | jspecify | lz4-java | paranamer | \
                jackson-annotations | jackson-core | jackson-databind | jackson-dataformat-cbor | jackson-datatype-jdk8 | \
                jackson-datatype-jsr310 | jackson-module-parameter-names | jackson-module-scala | logback-classic | \
                logback-core | micrometer-commons | micrometer-core | micrometer-observation | \
                micrometer-registry-prometheus | parboiled | pekko-actor | pekko-actor-typed | pekko-http-core | \
                pekko-parsing | pekko-pki | pekko-protobuf-v3 | pekko-remote | pekko-serialization-jackson | pekko-slf4j | \
                pekko-stream | picocli | prometheus-metrics-* | reactive-streams | scala-library | slf4j-api | \
                ssl-config-core) boot=$boot${boot:+:}$jar ;;
            *)
                boot= classpath="$lib/*"
                return 0
                ;;
        esac
    done
    classpath=${classpath:-$lib/none}
}

# Finds the archives of bin/cds.sh for this Java and these jars: beside the jars, or in the user's cache if those cannot
# be written. The key is a checksum, because Java compares only dates and sizes, and all builds of Balsa's own jar have
# one date.
archive_folders() {
    key=$({ TIME_STYLE=+%s ls -ln "$release" "$lib"/*.jar && cat "$lib"/balsa-*.jar; } 2>/dev/null | cksum)
    key=${key% *}-${key#* }
    beside=$lib/cds-$key
    cache=${XDG_CACHE_HOME:-${HOME:-/nowhere}/.cache}/balsa/cds-$key
}

# archive node|client: sets archive to the archive for this program, or to nothing. BALSA_ARCHIVE names another one, or
# none.
archive() {
    archive=${BALSA_ARCHIVE-}
    [ -z "${BALSA_ARCHIVE+set}" ] || return 0
    archive_folders
    for archive in "$beside/$1.jsa" "$cache/$1.jsa"; do
        [ ! -r "$archive" ] || return 0
    done
    archive=
    [ $new = false ] || [ ! -t 1 ] || [ ! -t 2 ] || [ -d "$beside" ] || [ -d "$cache" ] || learn
}

# stale_archive node|client: says so if there are archives only for another Java, other jars or another folder.
stale_archive() {
    [ -z "${BALSA_ARCHIVE+set}" ] && [ ! -d "$beside" ] && [ ! -d "$cache" ] || return 0
    for other in "$lib"/cds-*/"$1.jsa"; do
        [ -f "$other" ] || continue
        echo "the class archive $other is for another Java or other jars, so this start is slower: run bin/cds.sh" >&2
        return 0
    done
}

# Creates the archives in the background with low priority, when the first program that is started from a terminal has
# ended or after half a minute. The folder shows that this was tried, so it happens once. It never happens for services
# and scripts.
learn() {
    mkdir "$beside" 2>/dev/null || mkdir -p "$cache" 2>/dev/null || return 0
    echo "(the next starts are faster: bin/cds.sh prepares them in the background, once)" >&2
    first=$$
    (
        (
            trap '' HUP INT QUIT
            waited=0
            while [ "$waited" -lt 30 ] && kill -0 "$first" 2>/dev/null; do
                waited=$((waited + 1))
                sleep 1
            done
            nice -n 19 "$home/bin/cds.sh"
        ) </dev/null >/dev/null 2>&1 &
    )
}
