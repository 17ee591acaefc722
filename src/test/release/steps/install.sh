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
}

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
