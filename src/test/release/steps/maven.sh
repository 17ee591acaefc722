# The step of try.sh in which Maven builds projects against the release.

step_maven() {
    rm -rf "$work/maven"
    unpack "$work/unpacked"
    start_node "$distribution"
    write_maven_projects
    mvn -B -q -f "$work/maven/pom.xml" compile dependency:copy-dependencies
    run_projects maven
    run_scala scala3 'ann has the lease: true' -Dconfig.file="$here/node.conf" shop
    run_scala scala3-persistence 'visit 1 by ann' -Draft.client.timeout=1m visits
}

# pom PROJECT XML: writes the POM of a project.
pom() {
    cat >"$work/$1/pom.xml" <<XML
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId><artifactId>${1##*/}</artifactId><version>1</version>
  <properties>
    <maven.compiler.source>25</maven.compiler.source><maven.compiler.target>25</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  $2
</project>
XML
}

# dependency GROUP ARTIFACT [XML]
dependency() {
    echo "<dependency><groupId>$1</groupId><artifactId>$2</artifactId>${3:-}</dependency>"
}

# maven_project NAME PROGRAM DEPENDENCIES [XML]: writes a project that takes Balsa from the release, through the BOM.
maven_project() {
    sources "maven/$1" "$2"
    modules+="<module>$1</module>"
    pom "maven/$1" "<repositories><repository><id>trial</id><url>file://$work/repository</url></repository></repositories>
        <dependencyManagement><dependencies>
          $(dependency io.balsa balsa-bom "<version>$version</version><type>pom</type><scope>import</scope>")
        </dependencies></dependencyManagement>
        <dependencies>$3</dependencies>${4:-}"
}

write_maven_projects() {
    local modules= name
    for name in client core pekko rocksdb testkit; do
        maven_project "$name" "$name" "$(dependency io.balsa "balsa-$name")"
    done
    maven_project persistence persistence "$(dependency io.balsa balsa-persistence
        dependency org.apache.pekko pekko-persistence-typed_2.13 "<version>$(property pekko-persistence.version)</version>")"
    maven_project server server "$(dependency io.balsa balsa)"

    local boot="<parent><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-parent</artifactId>
        <version>$(property spring-boot-4.version)</version><relativePath/></parent>"
    maven_project spring spring "$(dependency io.balsa balsa-spring-boot-starter)" "$boot"
    maven_project spring-client spring "$(dependency io.balsa balsa-spring-boot-starter-client '<type>pom</type>')" "$boot"

    maven_project kotlin kotlin \
        "$(dependency io.balsa balsa-core; dependency org.jetbrains.kotlin kotlin-stdlib "<version>$kotlin</version>")" \
        "<build><plugins><plugin>
          <groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-maven-plugin</artifactId><version>$kotlin</version>
          <configuration><jvmTarget>25</jvmTarget><useDaemon>false</useDaemon></configuration>
          <executions><execution><goals><goal>compile</goal></goals></execution></executions>
        </plugin></plugins></build>"

    maven_project scala3 scala3 "$(dependency io.balsa balsa-pekko_3)"
    maven_project scala3-persistence scala3-persistence "$(dependency io.balsa balsa-persistence_3)"
    mkdir "$work/maven/scalac"
    cp "$here/../pekko-versions/scala3.xml" "$work/maven/scalac/pom.xml"
    pom maven "<packaging>pom</packaging><modules>$modules<module>scalac</module></modules>"
}

# run_scala PROJECT EXPECTED WORD...: compiles a project with Scala 3, and runs it.
run_scala() {
    local project=maven/$1 target=$work/maven/$1/target
    ! jars "$project" | grep -F _2.13 || fail "$project has jars for Scala 2"
    mkdir -p "$target/classes"
    java -XX:TieredStopAtLevel=1 -cp "$work/maven/scalac/target/dependency/*" dotty.tools.dotc.Main \
        -classpath "$(printf '%s:' "$target"/dependency/*)" -d "$target/classes" "$here/$1"/*.scala
    run "$project" "${@:2}"
}
