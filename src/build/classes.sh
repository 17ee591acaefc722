# Sourced by the scripts in bin that run a program of src/test; home is the root of the tree.
# Compiles with Maven if a source has changed, and sets java and classes, the class path.

. "$home/bin/java.sh"

# The class path is written last; if a source is newer, it is all made anew.
paths=$home/target/test.classpath
if [ ! -f "$paths" ] || [ -n "$(find "$home/pom.xml" "$home/src" -type f -newer "$paths" | head -n 1)" ]; then
    echo "compiling $home" >&2
    "$home/src/build/maven.sh" -pl src/test -am test-compile dependency:build-classpath \
        -Dmdep.outputFile="$paths.tmp" -Dmdep.includeScope=test ||
        fail "the build has failed" "run it by itself: mvn test-compile"
    mv "$paths.tmp" "$paths"
fi
classes=$home/target/tests/test-classes:$(cat "$paths")
