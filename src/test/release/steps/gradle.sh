# The step of try.sh in which Gradle builds projects against the release. The folder gradle has their build.

step_gradle() {
    local name
    rm -rf "$work/gradle"
    cp -r "$here/gradle" "$work/gradle"
    find_gradle
    unpack "$work/unpacked"
    start_node "$distribution"
    for name in client core kotlin pekko persistence rocksdb server spring testkit; do
        sources "gradle/$name" "$name"
    done
    sources gradle/spring-client spring

    # A home of its own, so that Gradle has no Balsa of an earlier build.
    gradle -q --no-daemon --gradle-user-home "$work/gradle-home" -p "$work/gradle" -PbalsaVersion="$version" \
        -PbalsaRepository="$work/repository" -PkotlinVersion="$kotlin" -PbootVersion="$(property spring-boot-4.version)" \
        -PpersistenceVersion="$(property pekko-persistence.version)" collect
    run_projects gradle
}

# Debian's Gradle is too old for Java 25. That of conda-forge would come with a JDK, which is left out.
find_gradle() {
    PATH=$PATH:$work/tools/bin
    command -v gradle >/dev/null || micromamba create -q -y --no-deps -p "$work/tools" -c conda-forge gradle=9.3.1 ||
        fail "gradle is missing and could not be installed with micromamba"
}
