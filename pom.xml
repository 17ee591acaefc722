<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- The BOM is above this file, so that it inherits none of the versions of libraries here. -->
  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa-bom</artifactId>
    <version>2.0.0</version>
    <relativePath>src/bom/pom.xml</relativePath>
  </parent>
  <artifactId>balsa-parent</artifactId>
  <packaging>pom</packaging>

  <name>Balsa</name>
  <description>Raft for Apache Pekko</description>

  <!--
    .mvn/jvm.config opens javac to the formatter and the linter. It also lets the optimizing compiler begin later and inline
    less, so that it pays off within a build.
  -->

  <!-- The modules that are published. Those with tests are in the profile checks. -->
  <modules>
    <module>src/bom</module>
    <module>src/client</module>
    <module>src/core</module>
    <module>src/rocksdb</module>
    <module>src/server</module>
    <module>src/pekko</module>
    <module>src/pekko/scala3</module>
    <module>src/persistence</module>
    <module>src/persistence/scala3</module>
    <module>src/spring</module>
    <module>src/spring/client</module>
    <module>src/testkit</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- One fixed time in every archive: the same sources give the same bytes. -->
    <project.build.outputTimestamp>2025-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- Each module builds into a folder of its own here, and the distribution beside them: src holds sources alone. -->
    <build.folder>${maven.multiModuleProjectDirectory}/target</build.folder>
    <!-- The folder under test, with bin, conf and lib. -->
    <distribution>${build.folder}/balsa-${project.version}</distribution>
    <!-- For the profile api. A module with public classes turns it on, and may name what is internal without the mark. -->
    <api.skip>true</api.skip>
    <api.internal/>
    <last.release>${maven.multiModuleProjectDirectory}/src/test/resources/released/d7d296a</last.release>
    <maven.compiler.release>25</maven.compiler.release>
    <skipTests>false</skipTests>
    <!-- Whether bin/cds.sh is left out. It pays off only in the profile all, whose tests start many processes. -->
    <cds.skip>true</cds.skip>
    <cds.options/>

    <scala.binary.version>2.13</scala.binary.version>
    <pekko.version>1.7.1</pekko.version>
    <!-- Pekko's BOM and test kit of 1.7.1 do not resolve everywhere. So the artifacts are listed one by one below. -->
    <pekko-testkit.version>1.7.0</pekko-testkit.version>
    <!-- Nor do its queries and its typed module of persistence. Pekko refuses mixed versions; see src/persistence/pom.xml. -->
    <pekko-persistence.version>1.7.0</pekko-persistence.version>
    <!-- The newest Pekko whose artifacts for Scala 3 all resolve everywhere. -->
    <pekko-scala3.version>1.1.3</pekko-scala3.version>
    <pekko-http.version>1.4.2</pekko-http.version>
    <pekko-jdbc.version>1.1.1</pekko-jdbc.version>
    <pekko-projection.version>1.0.0</pekko-projection.version>
    <scala.version>2.13.18</scala.version>
    <config.version>1.4.10</config.version>
    <!-- For the distribution and the tests. A program that embeds a node gets the Jackson of its Pekko. -->
    <jackson.version>2.23.1</jackson.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <picocli.version>4.7.7</picocli.version>
    <jline.version>4.7.1</jline.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <micrometer.version>1.18.1</micrometer.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <asm.version>9.11.1</asm.version>
    <shedlock.version>7.12.0</shedlock.version>
    <spring-boot-3.version>3.5.16</spring-boot-3.version>
    <spring-boot-4.version>4.2.1</spring-boot-4.version>

    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <jmh.version>1.37</jmh.version>
    <prometheus-scraper.version>0.23.0.Final</prometheus-scraper.version>
    <!-- Version 3 needs Jackson 3. -->
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <jazzer.version>0.30.0</jazzer.version>
    <selenium.version>4.55.0</selenium.version>

    <!-- Later ones report every intended comparison of identity, and this project suppresses no warning. -->
    <error-prone.version>2.49.0</error-prone.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <checkstyle.version>14.6.0</checkstyle.version>
    <japicmp.version>1.1.0</japicmp.version>
    <jacoco.version>0.8.16</jacoco.version>
    <!-- The profile lint puts Error Prone here. -->
    <linter>-Xdiags:compact</linter>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-actor_${scala.binary.version}</artifactId>
        <version>${pekko.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-actor-typed_${scala.binary.version}</artifactId>
        <version>${pekko.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-remote_${scala.binary.version}</artifactId>
        <version>${pekko.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-serialization-jackson_${scala.binary.version}</artifactId>
        <version>${pekko.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-slf4j_${scala.binary.version}</artifactId>
        <version>${pekko.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-coordination_${scala.binary.version}</artifactId>
        <version>${pekko.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-cluster-sharding-typed_${scala.binary.version}</artifactId>
        <version>${pekko.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-actor-testkit-typed_${scala.binary.version}</artifactId>
        <version>${pekko-testkit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-http-core_${scala.binary.version}</artifactId>
        <version>${pekko-http.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Pekko and Logback ask for different versions. -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-bom</artifactId>
        <version>${slf4j.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>net.javacrumbs.shedlock</groupId>
        <artifactId>shedlock-core</artifactId>
        <version>${shedlock.version}</version>
        <!-- Pekko brings it. -->
        <exclusions>
          <exclusion>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm</artifactId>
        <version>${asm.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <!-- Pekko asks for these; ssl-config, beneath pekko-stream, asks for older ones. -->
      <dependency>
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-library</artifactId>
        <version>${scala.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe</groupId>
        <artifactId>config</artifactId>
        <version>${config.version}</version>
      </dependency>
      <!-- Newer than the one that Pekko Serialization Jackson brings. -->
      <dependency>
        <groupId>at.yawk.lz4</groupId>
        <artifactId>lz4-java</artifactId>
        <version>1.17.1</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <directory>${build.folder}</directory>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <doclint>all,-missing</doclint>
            <locale>en</locale>
            <sourceFileIncludes>${javadoc.files}</sourceFileIncludes>
            <!--
              Internal classes come from the jar. Where javadoc finds their sources, it can fail with "unknown element"; and
              where it looks for modules, with the name of Jackson's Scala jar.
            -->
            <legacyMode>true</legacyMode>
            <additionalDependencies>
              <additionalDependency>
                <groupId>${project.groupId}</groupId>
                <artifactId>${project.artifactId}</artifactId>
                <version>${project.version}</version>
              </additionalDependency>
            </additionalDependencies>
            <additionalOptions>
              <additionalOption>-sourcepath ${project.build.outputDirectory}</additionalOption>
            </additionalOptions>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>org.jacoco</groupId>
          <artifactId>jacoco-maven-plugin</artifactId>
          <version>${jacoco.version}</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <!-- No processor runs here, so -Xlint:processing has nothing to say and generated code cannot appear. -->
            <arg>-proc:none</arg>
            <!-- Without serial: nothing is ever written by Java serialization; Pekko's own switch for it stays off. -->
            <arg>-Xlint:all,-serial</arg>
            <arg>-Werror</arg>
            <!-- Without this, the JVM generates code for each + of strings at its first use, which slows every start. -->
            <arg>-XDstringConcat=inline</arg>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <!--
              Error Prone's warnings are errors by -Werror. Off are only:
              ArrayRecordComponent: messages and entries carry a block of bytes, encoded once and passed on; such records
                are never compared and never serve as keys.
              ByteBufferBackingArray: a block is a buffer over a whole array of its own, so its offset is 0.
              MissingSummary: a record whose name says what it is documents its components and nothing more.
            -->
            <arg>${linter}</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <archive>
            <manifest>
              <!-- A node says which version it is of. -->
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
            <manifestEntries>
              <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Tests, format and limits. With -Dmaven.test.skip, Maven neither runs nor downloads them. -->
    <profile>
      <id>checks</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <modules>
        <module>src</module>
        <module>src/spring/test</module>
        <module>src/test</module>
      </modules>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <version>3.8.0</version>
            <executions>
              <execution>
                <id>requirements</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireJavaVersion>
                      <version>[25,)</version>
                    </requireJavaVersion>
                    <requireMavenVersion>
                      <version>[3.10,)</version>
                    </requireMavenVersion>
                    <requirePluginVersions/>
                    <banDuplicatePomDependencyVersions/>
                    <dependencyConvergence/>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!--
      mvn test-compile -Plint: with Error Prone, which takes three times as long as the compiler. It has a folder of its
      own, because Maven would not compile again what an earlier build has compiled without it.
    -->
    <profile>
      <id>lint</id>
      <properties>
        <!-- One argument: javac takes a plugin together with its options. InlineMe would be one more dependency. -->
        <linter>-Xplugin:ErrorProne -Xep:ArrayRecordComponent:OFF -Xep:ByteBufferBackingArray:OFF -Xep:InlineMeSuggester:OFF -Xep:MissingSummary:OFF -Xep:DefaultLocale:WARN</linter>
        <build.folder>${maven.multiModuleProjectDirectory}/target/lint</build.folder>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${error-prone.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!--
      mvn verify -Papi -Dmaven.test.skip: japicmp fails if a program for the last release would not link with a jar, or
      would not compile, unless a row of a table in CHANGELOG.md begins with full names and has that one. Its report is
      japicmp.txt in the folder of each module. Its own plugin for Maven is of no use here, because that gives both
      versions one class path, or leaves the libraries out.
    -->
    <profile>
      <id>api</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <dependencies>
              <dependency>
                <groupId>com.github.siom79.japicmp</groupId>
                <artifactId>japicmp</artifactId>
                <version>${japicmp.version}</version>
              </dependency>
            </dependencies>
            <executions>
              <execution>
                <id>api</id>
                <phase>verify</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <skip>${api.skip}</skip>
                  <target>
                    <property name="old" location="${last.release}/${project.artifactId}.jar"/>
                    <property name="new" location="${project.build.directory}/${project.build.finalName}.jar"/>
                    <property name="libraries" refid="maven.compile.classpath"/>
                    <loadfile property="excused" srcFile="${maven.multiModuleProjectDirectory}/CHANGELOG.md">
                      <filterchain>
                        <linecontainsregexp><regexp pattern="^\| `io\.balsa\."/></linecontainsregexp>
                        <tokenfilter delimoutput=";">
                          <stringtokenizer delims="`"/>
                          <containsregex pattern="^io\.balsa\."/>
                        </tokenfilter>
                      </filterchain>
                    </loadfile>
                    <property name="excused" value=""/>
                    <java classname="japicmp.JApiCmp" classpathref="maven.plugin.classpath" fork="true" failonerror="true"
                          output="${project.build.directory}/japicmp.txt" logError="true">
                      <jvmarg value="-XX:TieredStopAtLevel=1"/>
                      <arg line="--old '${old}' --old-classpath '${old}:${last.release}/balsa-core.jar:${libraries}'"/>
                      <arg line="--new '${new}' --new-classpath '${new}:${libraries}'"/>
                      <arg line="--error-on-binary-incompatibility --error-on-source-incompatibility"/>
                      <!-- A public class may lose an internal interface, and a method that returns an internal class. -->
                      <arg value="--no-error-on-exclusion-incompatibility"/>
                      <arg line="--exclude '@io.balsa.InternalApi;${excused}${api.internal}'"/>
                    </java>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- For bin/bench.sh: the benchmarks, with the drivers of other systems. -->
    <profile>
      <id>peers</id>
      <modules>
        <module>src/peers</module>
        <module>src/peers/application</module>
      </modules>
    </profile>
    <!-- Adds the long unit tests and the integration tests; see src/test/pom.xml. -->
    <profile>
      <id>all</id>
      <properties>
        <cds.skip>${skipTests}</cds.skip>
      </properties>
    </profile>
    <!-- The tests with processes need a shell and signals. src/test/pom.xml chooses among the others. -->
    <profile>
      <id>windows</id>
      <activation>
        <os>
          <family>windows</family>
        </os>
      </activation>
      <properties>
        <cds.skip>true</cds.skip>
        <skipITs>true</skipITs>
      </properties>
    </profile>
    <!--
      For Eclipse and its language server, which build only inside a module's folder. This also keeps their classes apart
      from Maven's. JMH's processor is off, because Checkstyle would read the code that it generates there.
    -->
    <profile>
      <id>eclipse</id>
      <activation>
        <property>
          <name>m2e.version</name>
        </property>
      </activation>
      <properties>
        <build.folder>${project.basedir}/target</build.folder>
        <m2e.apt.activation>disabled</m2e.apt.activation>
      </properties>
    </profile>
    <!-- Leaves out the checks of format and limits. -->
    <profile>
      <id>quick</id>
      <properties>
        <spotless.check.skip>true</spotless.check.skip>
        <checkstyle.skip>true</checkstyle.skip>
      </properties>
    </profile>
    <!--
      For bin/release.sh: attaches sources, Javadoc and a bill of materials. The profile of this name in the BOM signs.
      mvn package -Prelease -Dmaven.test.skip needs no key, and leaves the Javadoc in the folder of each module.
    -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <!-- The Javadoc has the classes without @InternalApi, which PublicApiTest lists, and their packages. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc-files</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <exportAntProperties>true</exportAntProperties>
                  <target>
                    <loadfile property="javadoc.files" srcFile="${maven.multiModuleProjectDirectory}/src/test/api/classes.txt">
                      <filterchain>
                        <replacestring from="." to="/"/>
                        <replaceregex pattern="(.*)/.*" replace="\0.java,\1/package-info.java"/>
                        <replaceregex pattern="\s+(\S)" replace=",\1" flags="g" byline="false"/>
                        <striplinebreaks/>
                      </filterchain>
                    </loadfile>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <id>bill-of-materials</id>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <outputFormat>json</outputFormat>
                  <includeProvidedScope>false</includeProvidedScope>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
