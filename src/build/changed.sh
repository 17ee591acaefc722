# Sourced by bin/test.sh in the root of the tree. Compiles the sources that are newer than Maven's classes into
# target/changed, and sets classes and distribution. Maven's classes stay as they are, so its next build misses no change.
# shellcheck shell=sh disable=SC2034,SC2044,SC2046,SC2086,SC2154,SC3013
modules='server core client pekko persistence rocksdb testkit'
sources="$(printf 'src/%s/java ' $modules) src/test/java"
changed=$home/target/changed
libraries=target/tests/libraries
balsa_version=$(src/build/version.sh)
distribution=$home/target/balsa-$balsa_version

# With more changed files than this, a new Maven build saves time in the next runs.
most_files=200

# locate SOURCE: sets built and recompiled to its class file from Maven and from here, without the suffix.
locate() {
    name=${1#src/*/java/} module=${1#src/}
    name=${name%.java}
    case $module in
        test/*) built=target/tests/test-classes/$name recompiled=$changed/test-classes/$name ;;
        *) built=target/${module%%/*}/classes/$name recompiled=$changed/classes/$name ;;
    esac
}

stale_sources() {
    for source in $(find $sources -name '*.java' ! -name package-info.java); do
        locate "$source"
        [ "$built.class" -nt "$source" ] || echo "$source"
    done
}

# compile FOLDER SOURCE...
compile() {
    folder=$1
    shift
    [ $# -eq 0 ] || "${java}c" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -encoding UTF-8 -g -parameters -proc:none \
        -implicit:none -cp "$classes" -d "$changed/$folder" "$@"
}

compile_all() {
    compile classes $(printf '%s\n' "$@" | grep -v '^src/test/' | sort -u)
    compile test-classes $(printf '%s\n' "$@" | grep '^src/test/' | sort -u)
}

# signatures built|recompiled: prints each member and constant of the stale classes, after the name of its source.
signatures() {
    for source in $stale; do
        locate "$source"
        [ "$1" = built ] && class=$built || class=$recompiled
        for file in "$class.class" "$class"\$[A-Z]*.class; do [ ! -f "$file" ] || printf '%s\0' "$file"; done
    done | xargs -0 -r "${java}p" -J-XX:TieredStopAtLevel=1 -constants |
        awk -F '[".]' '/^Compiled from/ { source = $2 } { print source, $0 }' | sort -u
}

# Prints the other sources that name a class whose change may concern them. Only a method with a new name cannot.
callers() {
    signatures built >"$changed/before"
    signatures recompiled >"$changed/after"
    diff "$changed/before" "$changed/after" | awk -v before="$changed/before" '
        function method(line) { sub(/\(.*/, "", line); sub(/ .* /, " ", line); return line }
        BEGIN { while ((getline line <before) > 0) known[method(line)] }
        /^</ || (/^>/ && (/ abstract / || !/\(/ || method(substr($0, 3)) in known)) { print $2 }' >"$changed/names"
    grep -rlwF -f "$changed/names" --include='*.java' $sources | grep -vF -e "$stale" -e package-info || true
}

# Gives the tests a copy of the distribution with the changed classes, resources, scripts and settings.
update_distribution() {
    shipped='bin conf src/client src/core src/pekko src/persistence src/rocksdb src/server'
    [ -n "$(find $shipped -type f -newer "$distribution.tar.gz")" ] || return 0
    copy=$changed/balsa-$balsa_version
    mkdir -p "$copy/lib"
    cp -R bin conf "$copy"
    cp "$distribution"/lib/*.jar "$copy/lib"
    for module in core pekko persistence rocksdb server; do
        artifact=balsa-$module
        "${java%java}jar" -J-XX:TieredStopAtLevel=1 -u0f "$copy/lib/${artifact%-server}-$balsa_version.jar" \
            -C "$changed/classes" . -C src/$module/resources .
    done
    distribution=$copy
}

has_removed_sources() {
    for module in $modules tests; do
        cat target/$module/maven-status/*/*/*/inputFiles.lst 2>/dev/null || true
    done | while IFS= read -r source; do [ -f "$source" ] || echo "$source"; done | grep -q .
}

# Whether the last build has compiled the tests and packed the distribution, from these POMs and nearly these sources.
is_built() {
    [ -f $libraries ] && [ -f "$distribution.tar.gz" ] && ! has_removed_sources &&
        [ -z "$(find pom.xml src -name pom.xml -newer $libraries)" ] &&
        [ -z "$(find target/client/classes target/core/classes target/rocksdb/classes target/server/classes -name '*.class' \
            \( -newer $libraries -o -newer "$distribution.tar.gz" \))" ] &&
        ! stale_sources | grep -q /tls/keys/ && # only Maven points these classes to the copy of Bouncy Castle
        [ "$(stale_sources | wc -l)" -le $most_files ]
}

if ! is_built; then
    echo "building $home with Maven first" >&2
    rm -rf "$distribution/lib" "$distribution.tar.gz" # Maven would leave the jars of replaced libraries
    src/build/maven.sh -DskipTests -pl src/test -am package
fi

cp -Ru src/test/resources/. target/tests/test-classes
classes=$changed/test-classes:$changed/classes:$home/target/tests/test-classes
for module in $modules; do
    [ ! -d src/$module/resources ] || cp -Ru src/$module/resources/. target/$module/classes
    classes=$classes:$home/target/$module/classes
done
classes=$classes:$(cat $libraries)

rm -rf "$changed"
mkdir -p "$changed/classes" "$changed/test-classes"
stale=$(stale_sources)
if [ -n "$stale" ]; then
    compile_all $stale
    compile_all $(callers)
fi
