# The steps of try.sh that follow the README and the manual: from the archive, and from a clone.

step_archive() {
    unpack "$work/a folder for programs"
    play_demo "$distribution"
    start_node "$distribution"
    [ "$("$distribution/bin/node.sh" --version)" = "balsa $version" ] || fail "the node is not of $version"
    follow_readme "$distribution"
    follow_actors "$distribution"
    follow_persistence "$distribution/manual/persistence.md"
    resolve_scala3
}

step_clone() {
    local clone="$work/a clone"
    rm -rf "$clone" "$work/installed"
    git clone -q "file://$home" "$clone"
    play_demo "$clone"
    start_node "$clone"
    follow_readme "$clone"

    # As in embedding.md and client.md: the project has neither a repository nor the BOM.
    mvn -B -q -f "$clone/pom.xml" install -Dmaven.test.skip
    sources installed client
    pom installed "<dependencies>$(block "$clone/src/site/markdown/client.md" xml 1)</dependencies>"
    mvn -B -q -f "$work/installed/pom.xml" compile dependency:copy-dependencies
    run_client installed
    follow_tutorial "$clone/src/site/markdown/tutorial.md"
    follow_persistence "$clone/src/site/markdown/persistence.md"
}

play_demo() {
    (cd "$1" && timeout 1800 bin/demo.sh) >"$work/demo.log" 2>&1 && grep -qx PASS "$work/demo.log" ||
        fail "the demo of $1 has failed: $(tail -n 30 "$work/demo.log")"
}

# follow_persistence PAGE: runs the test of the shopping cart, in a project with the dependencies that the page names.
follow_persistence() (
    rm -rf "$work/cart"
    mkdir -p "$work"/cart/src/{main,test}/java/com/shop
    cd "$work/cart"
    block "$1" java 1 >src/main/java/com/shop/Cart.java
    block "$1" java 2 >src/test/java/com/shop/CartRecoveryTest.java
    local module bom="<version>$(property pekko-persistence.version)</version><type>pom</type><scope>import</scope>"
    pom cart "<dependencyManagement><dependencies>
          $(dependency org.apache.pekko pekko-bom_2.13 "$bom")
        </dependencies></dependencyManagement>
        <dependencies>
          $(dependency io.balsa balsa-persistence "<version>$version</version>")
          $(for module in persistence cluster-sharding actor-testkit; do
              dependency org.apache.pekko "pekko-$module-typed_2.13"
          done)
          $(dependency org.junit.jupiter junit-jupiter "<version>$(property junit.version)</version>")
          $(dependency org.assertj assertj-core "<version>$(property assertj.version)</version>")
        </dependencies>"
    mvn -B test >output 2>&1 && grep -q 'Tests run: 1, Failures: 0, Errors: 0, Skipped: 0' output ||
        fail "the test of the shopping cart does not pass: $(tail -n 30 output)"
)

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

# follow_actors DISTRIBUTION: runs the test with probes as actors.md says, with the libraries of that folder alone.
follow_actors() (
    cd "$1"
    cp -R repository/. "$work/local"
    mvn -B -f examples test >output 2>&1 && grep -q 'Tests run: 1, Failures: 0, Errors: 0, Skipped: 0' output ||
        fail "the test of actors.md does not pass: $(tail -n 30 output)"
)

# Resolves the artifacts for Scala 3 from the repository that follow_actors has copied.
resolve_scala3() {
    local artifact
    mkdir -p "$work/copied"
    pom copied "<dependencies>$(dependency io.balsa balsa-persistence_3 "<version>$version</version>")</dependencies>"
    mvn -B -q -f "$work/copied/pom.xml" dependency:copy-dependencies
    for artifact in balsa-pekko_3 balsa-persistence_3; do
        cmp "$work/copied/target/dependency/$artifact-$version.jar" "$published/$artifact/$version/$artifact-$version.jar" ||
            fail "the repository of the distribution lacks the released $artifact"
    done
}

# follow_readme FOLDER: uses the running node with the client of that folder, and with the program of its README.
follow_readme() (
    cd "$1"
    local client=(timeout 300 bin/client.sh --endpoints "http://127.0.0.1:$http" --timeout 60s -o text)
    "${client[@]}" put greeting hello >/dev/null
    [ "$("${client[@]}" get greeting)" = hello ] || fail "the client of $1 does not read what it has written"
    # The README's command needs three nodes at fixed ports; PrintedCommandsIT runs it. These options name the one here.
    local cluster options program
    cluster=$("${client[@]/%text/table}" status | awk 'NR == 1 { print $2 }')
    options="-Draft.client.timeout=1m -Draft.client.endpoints=http://127.0.0.1:$http -Draft.cluster-id=$cluster"
    : >orders
    JAVA_TOOL_OPTIONS=$options timeout 300 sh -c "exec $(block README.md sh 3)" >orders 2>&1 &
    program=$!
    until grep -q 'key=order-1,' orders; do
        kill -0 "$program" || fail "the program of the README does not run in $1: $(cat orders)"
        sleep 1
    done
    kill "$program"
)
