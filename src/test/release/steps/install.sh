# The steps of try.sh that follow the README and the manual: from the archive, and from a clone.

step_archive() {
    unpack "$work/a folder for programs"
    start_node "$distribution"
    [ "$("$distribution/bin/node.sh" --version)" = "balsa $version" ] || fail "the node is not of $version"
    follow_readme "$distribution"
}

step_clone() {
    local clone="$work/a clone"
    rm -rf "$clone" "$work/installed"
    git clone -q "file://$home" "$clone"
    start_node "$clone"
    follow_readme "$clone"

    # As in embedding.md and client.md: the project has neither a repository nor the BOM.
    mvn -B -q -f "$clone/pom.xml" install -Dmaven.test.skip
    sources installed client
    pom installed "<dependencies>$(block "$clone/src/site/markdown/client.md" xml 1)</dependencies>"
    mvn -B -q -f "$work/installed/pom.xml" compile dependency:copy-dependencies
    run_client installed
    follow_tutorial "$clone/src/site/markdown/tutorial.md"
    follow_actors "$clone/src/site/markdown"
}

# follow_tutorial PAGE: builds and tests the project of the tutorial with the files and commands of that page.
follow_tutorial() (
    rm -rf "$work/bank"
    mkdir -p "$work"/bank/src/{main,test}/java/com/shop "$work/bank/src/main/resources"
    cd "$work/bank"
    block "$1" xml 1 >pom.xml
    block "$1" java 1 >src/main/java/com/shop/Bank.java
    block "$1" java 2 >src/test/java/com/shop/BankTest.java
    block "$1" java 3 >src/main/java/com/shop/Teller.java
    block "$1" hocon 1 >src/main/resources/application.conf
    local shown
    shown=$(block "$1" text 2)
    sh -c "$(block "$1" sh 2) -B" >output && [ "$(grep -Fx "$shown" output)" = "$shown" ] ||
        fail "the test of the tutorial does not print what the page shows: $(tail -n 30 output)"
    sh -c "$(block "$1" sh 3) -B -q"
    ls target/dependency/balsa-core-*.jar >/dev/null
)

# follow_actors MANUAL: runs the test of actors.md in the POM that the page describes. The page shows no imports for it.
follow_actors() (
    rm -rf "$work/actors"
    mkdir -p "$work"/actors/src/{main,test}/java/com/shop
    cd "$work/actors"
    local page=$1/actors.md tutorial=$1/tutorial.md
    {
        block "$tutorial" xml 1 | sed '/<dependencies>/,$d'
        block "$page" xml 1
        block "$tutorial" xml 1 | sed -n '/<dependencies>/,$p' | sed '/<\/dependencies>/,$d'
        block "$tutorial" xml 2
        block "$page" xml 2
        block "$tutorial" xml 1 | sed -n '/<\/dependencies>/,$p'
    } >pom.xml
    block "$tutorial" java 5 >src/main/java/com/shop/WorkQueue.java
    block "$page" java 1 >src/main/java/com/shop/Drinks.java
    block "$page" java 3 >src/main/java/com/shop/DeadJobReporter.java
    {
        grep -E '^(package|import) ' "$home/src/test/java/io/balsa/example/ActorsExampleTest.java" |
            sed 's/io\.balsa\.example/com.shop/'
        echo "class ActorsTest { $(block "$page" java 2; block "$page" java 4) }"
    } >src/test/java/com/shop/ActorsTest.java
    mvn -B test >output 2>&1 && grep -q 'Tests run: 1, Failures: 0, Errors: 0, Skipped: 0' output ||
        fail "the test of actors.md does not pass: $(tail -n 30 output)"
)

# follow_readme FOLDER: uses the running node with the client of that folder, and with the program of its README.
follow_readme() (
    cd "$1"
    local client=(timeout 300 bin/client.sh --endpoints "http://127.0.0.1:$http" --timeout 60s -o text)
    "${client[@]}" put greeting hello >/dev/null
    [ "$("${client[@]}" get greeting)" = hello ] || fail "the client of $1 does not read what it has written"
    block README.md java 1 >Hello.java
    [ "$(JAVA_TOOL_OPTIONS=-Draft.client.timeout=1m timeout 300 sh -c "$(block README.md sh 2)")" = 'visit 1' ] ||
        fail "the program of the README does not run in $1"
)
