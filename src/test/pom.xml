<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>balsa-tests</artifactId>

  <name>Balsa tests</name>
  <description>All tests of all modules: most need the simulator or the distribution</description>

  <properties>
    <!-- Shared by Surefire and Failsafe; argLine is the JaCoCo agent, which -Pall adds. -->
    <argLine/>
    <linter.of.tests>${linter}</linter.of.tests>
    <!-- Seconds for each JVM of tests: then one that hangs is killed. -->
    <surefire.timeout>1800</surefire.timeout>
    <failsafe.timeout>3000</failsafe.timeout>
    <surefire.forks>2</surefire.forks>
    <failsafe.forks>2</failsafe.forks>
    <!-- Of single tests; the limits stand in junit-platform.properties. -->
    <test.timeouts>disabled_on_debug</test.timeouts>
    <!--
      Tags of tests that do not run here: "long" ones run in .ci/run, and "platform" and "soak" ones in bin/soak.sh.
      .ci/run also takes one of the tags from slow.excluded.
      Jazzer's tests change all classes that a JVM loads after them, so bin/fuzz.sh runs them alone.
    -->
    <excludedGroups>jazzer,soak,platform,long,${slow.excluded}</excludedGroups>
    <slow.excluded>slow-1,slow-2,slow-3,slow-4,slow-5</slow.excluded>
    <!-- The smoke test of the built node. -->
    <integration.tests>DevelopmentNodeIT</integration.tests>
    <!-- Whether so many seeds run that every rare event must happen. See Seeds. -->
    <sim.many>false</sim.many>
    <!-- The folder for what each class of tests costs, which src/test/costs.py prints. Empty: nothing is recorded. -->
    <balsa.costs/>
    <failIfNoTests>true</failIfNoTests>
    <coverage.minimum>0.945</coverage.minimum>
    <!-- With the quick compiler alone, a JVM would have only 48 MB for compiled code. -->
    <test.jvm>-Xmx1g -XX:+UseSerialGC -XX:MetaspaceSize=256m -XX:ReservedCodeCacheSize=240m
      -XX:-OmitStackTraceInFastThrow -Djava.net.preferIPv4Stack=true</test.jvm>
    <!-- Tests that depend on no clock. See the profiles ci and seeds. -->
    <seeds.tests>io/balsa/sim/*Test,io/balsa/sim/runs/*Test,io/balsa/architecture/*Test</seeds.tests>
    <!-- Without the better compiler, on which short tests would spend half of their time. -->
    <surefire.compiler>-XX:TieredStopAtLevel=1</surefire.compiler>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-pekko</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-persistence</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.apache.pekko</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-rocksdb</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Only so that its jar is built first, with those that it depends on. -->
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-persistence_3</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- src/test/mutants/mutants.py runs single tests with it. -->
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-console</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-testkit-typed_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The examples of the manual use them: persistent collections for a state, and a database for its events. -->
    <dependency>
      <groupId>com.fasterxml.jackson.datatype</groupId>
      <artifactId>jackson-datatype-pcollections</artifactId>
      <version>2.23.0</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <version>2.6.260</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <version>42.7.15</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.mariadb.jdbc</groupId>
      <artifactId>mariadb-java-client</artifactId>
      <version>4.0.0</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The jar of balsa-testkit has a copy of it, but its folder of classes has none. -->
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Optional in balsa-core. -->
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The client gets its copy of Bouncy Castle only in the phase package. Tests may run before that. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For a node beside a Pekko Cluster. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster-sharding-typed_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The callers of balsa-persistence. They run on the newer Pekko of the other tests; see resources/reference.conf. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-query_${scala.binary.version}</artifactId>
      <version>${pekko-persistence.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.apache.pekko</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-typed_${scala.binary.version}</artifactId>
      <version>${pekko-persistence.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-projection-core_${scala.binary.version}</artifactId>
      <version>${pekko-projection.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-projection-eventsourced_${scala.binary.version}</artifactId>
      <version>${pekko-projection.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-projection-jdbc_${scala.binary.version}</artifactId>
      <version>${pekko-projection.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-jdbc_${scala.binary.version}</artifactId>
      <version>${pekko-jdbc.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.apache.pekko</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <version>${archunit.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Checks the answers of nodes against openapi.json. -->
    <dependency>
      <groupId>com.networknt</groupId>
      <artifactId>json-schema-validator</artifactId>
      <version>${json-schema-validator.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>com.fasterxml.jackson.dataformat</groupId>
          <artifactId>jackson-dataformat-yaml</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Reads what nodes tell Prometheus. -->
    <dependency>
      <groupId>org.hawkular.agent</groupId>
      <artifactId>prometheus-scraper</artifactId>
      <version>${prometheus-scraper.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>io.prometheus.client</groupId>
          <artifactId>model</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- For the fuzz targets, which bin/fuzz.sh runs; the build gives them only inputs that are nearly right. -->
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <version>${jazzer.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Looks at the page at / in a browser; driver and browser are those of the machine, never fetched. -->
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <version>${selenium.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- For the micro-benchmarks, which bin/bench.sh micro runs. -->
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
      <version>${jmh.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <directory>${build.folder}/tests</directory>
    <testSourceDirectory>java</testSourceDirectory>
    <testResources>
      <testResource>
        <directory>resources</directory>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- As in the parent, but JMH's processor runs, and the linter skips the code that it generates. -->
              <compilerArgs combine.self="override">
                <arg>-Xlint:all,-serial,-processing</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>${linter.of.tests}</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.children="append">
                <path>
                  <groupId>org.openjdk.jmh</groupId>
                  <artifactId>jmh-generator-annprocess</artifactId>
                  <version>${jmh.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- The class path for bin/test.sh. -->
          <execution>
            <id>libraries</id>
            <phase>process-test-classes</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <excludeGroupIds>io.balsa</excludeGroupIds>
              <outputFile>${project.build.directory}/libraries</outputFile>
              <regenerateFile>true</regenerateFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Tests read the project's own files. -->
          <workingDirectory>${maven.multiModuleProjectDirectory}</workingDirectory>
          <argLine>@{argLine} ${test.jvm} ${surefire.compiler}</argLine>
          <failIfNoTests>${failIfNoTests}</failIfNoTests>
          <forkCount>${surefire.forks}</forkCount>
          <runOrder>reversealphabetical</runOrder>
          <systemPropertyVariables>
            <sim.many>${sim.many}</sim.many>
            <balsa.costs>${balsa.costs}</balsa.costs>
            <junit.jupiter.execution.timeout.mode>${test.timeouts}</junit.jupiter.execution.timeout.mode>
          </systemPropertyVariables>
          <!-- These start real processes and need the distribution: see Failsafe below. -->
          <excludes>
            <exclude>io/balsa/it/**</exclude>
            <!-- Generated for the micro-benchmarks, under names like those of tests. -->
            <exclude>**/jmh_generated/**</exclude>
          </excludes>
        </configuration>
      </plugin>
      <!-- Does nothing when the archives of classes that src/server/pom.xml has begun are finished. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>classes</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${cds.skip}</skip>
              <executable>${distribution}/bin/cds.sh</executable>
              <commandlineArgs>--if-missing ${cds.options}</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Without the better compiler, which would take half of the time for code that runs a few times. -->
          <workingDirectory>${maven.multiModuleProjectDirectory}</workingDirectory>
          <argLine>@{argLine} ${test.jvm} -XX:TieredStopAtLevel=1</argLine>
          <includes>
            <include>io/balsa/it/**/${integration.tests}.java</include>
          </includes>
          <!-- These tests keep both cores busy with starting nodes. With a third JVM, clients and leaders time out. -->
          <forkCount>${failsafe.forks}</forkCount>
          <!-- In this order the last classes are short, so no JVM works alone for long. -->
          <runOrder>reversealphabetical</runOrder>
          <systemPropertyVariables>
            <!-- The folder under test, with bin, conf and lib. -->
            <balsa.distribution>${distribution}</balsa.distribution>
            <balsa.costs>${balsa.costs}</balsa.costs>
            <junit.jupiter.execution.timeout.mode>${test.timeouts}</junit.jupiter.execution.timeout.mode>
            <!-- Ends a test that no interrupt ends; the simulator's need one thread for all. -->
            <junit.jupiter.execution.timeout.thread.mode.default>SEPARATE_THREAD</junit.jupiter.execution.timeout.thread.mode.default>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>processes</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>lint</id>
      <properties>
        <linter.of.tests>${linter} -XepExcludedPaths:.*/generated-test-sources/.*</linter.of.tests>
      </properties>
    </profile>
    <profile>
      <id>all</id>
      <properties>
        <excludedGroups>jazzer,soak,platform,${slow.excluded}</excludedGroups>
        <integration.tests>*IT</integration.tests>
        <!-- One more than cores, because many long tests only wait. -->
        <surefire.forks>3</surefire.forks>
        <sim.many>true</sim.many>
        <balsa.costs>${build.folder}/tests/costs</balsa.costs>
        <!-- So many seeds need the better compiler. It takes what has run ten times as often, and inlines less. -->
        <surefire.compiler>-XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000
          -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000
          -XX:MaxInlineLevel=4 -XX:FreqInlineSize=60 -XX:InlineSmallCode=500</surefire.compiler>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>agent</id>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
                <!-- The report leaves libraries and the simulator out, so counting in them would only take time. -->
                <configuration>
                  <includes>
                    <include>io.balsa.*</include>
                  </includes>
                  <excludes>
                    <exclude>io.balsa.sim.*</exclude>
                  </excludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- Counts what runs in the tests' own JVMs, not in the nodes that integration tests start as processes. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <dependencies>
              <dependency>
                <groupId>org.jacoco</groupId>
                <artifactId>org.jacoco.ant</artifactId>
                <version>${jacoco.version}</version>
              </dependency>
            </dependencies>
            <executions>
              <execution>
                <id>coverage</id>
                <!-- .ci/run calls it when all tests have run. -->
                <phase>none</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <taskdef name="coverage" classname="org.jacoco.ant.ReportTask"/>
                    <coverage>
                      <executiondata>
                        <file file="${project.build.directory}/jacoco.exec"/>
                      </executiondata>
                      <structure name="Balsa">
                        <classfiles>
                          <fileset dir="${build.folder}/client/classes"/>
                          <fileset dir="${build.folder}/core/classes"/>
                          <fileset dir="${build.folder}/rocksdb/classes"/>
                          <fileset dir="${build.folder}/persistence/classes"/>
                          <fileset dir="${build.folder}/server/classes"/>
                          <fileset dir="${build.folder}/pekko/classes"/>
                        </classfiles>
                        <sourcefiles encoding="UTF-8">
                          <fileset dir="${maven.multiModuleProjectDirectory}/src/client/java"/>
                          <fileset dir="${maven.multiModuleProjectDirectory}/src/core/java"/>
                          <fileset dir="${maven.multiModuleProjectDirectory}/src/rocksdb/java"/>
                          <fileset dir="${maven.multiModuleProjectDirectory}/src/server/java"/>
                          <fileset dir="${maven.multiModuleProjectDirectory}/src/pekko/java"/>
                          <fileset dir="${maven.multiModuleProjectDirectory}/src/persistence/java"/>
                        </sourcefiles>
                      </structure>
                      <html destdir="${project.build.directory}/coverage"/>
                      <check>
                        <rule element="BUNDLE">
                          <limit counter="LINE" value="COVEREDRATIO" minimum="${coverage.minimum}"/>
                        </rule>
                      </check>
                    </coverage>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- With -Pall, for bin/soak.sh and bin/test.sh: any test may be chosen, and only one JVM runs integration tests. -->
    <profile>
      <id>soak</id>
      <properties>
        <excludedGroups>jazzer</excludedGroups>
        <failIfNoTests>false</failIfNoTests>
        <sim.many>false</sim.many>
        <jacoco.skip>true</jacoco.skip>
        <failsafe.forks>1</failsafe.forks>
        <surefire.compiler/>
        <surefire.timeout>14400</surefire.timeout>
        <failsafe.timeout>28800</failsafe.timeout>
        <test.timeouts>disabled</test.timeouts>
      </properties>
    </profile>
    <!-- With -Pall, for .ci/run: leaves the seeds to .ci/beside, and the timing tests to a later step of the script. -->
    <profile>
      <id>ci</id>
      <properties>
        <surefire.compiler>-XX:TieredStopAtLevel=1</surefire.compiler>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <excludes combine.children="append">
                <exclude>${seeds.tests}</exclude>
              </excludes>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>processes</id>
                <configuration>
                  <excludedGroups>${excludedGroups},light,shared,timing</excludedGroups>
                </configuration>
              </execution>
              <!-- In one JVM, so that their cluster starts once and runs beside no other test. -->
              <execution>
                <id>shared</id>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
                <configuration>
                  <groups>shared</groups>
                  <forkCount>1</forkCount>
                  <summaryFile>${project.build.directory}/failsafe-reports/shared-summary.xml</summaryFile>
                </configuration>
              </execution>
              <!-- Each uses about a quarter of a core, so four take from a fifth what one test with three nodes does. -->
              <execution>
                <id>light</id>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
                <configuration>
                  <groups>light</groups>
                  <forkCount>5</forkCount>
                  <summaryFile>${project.build.directory}/failsafe-reports/light-summary.xml</summaryFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!--
      With -Pall, for .ci/beside: runs the seeds in two JVMs, because they end the run, and would leave a core idle.
      No other JVM of tests has the better compiler there, so the test of the cipher that goes with it runs here too.
    -->
    <profile>
      <id>seeds</id>
      <properties>
        <test>${seeds.tests},CredentialsTest#withOnlyTheQuickCompiler*</test>
        <surefire.forks>2</surefire.forks>
        <!-- These tests get only the processor time that the others leave. -->
        <surefire.timeout>4800</surefire.timeout>
        <test.timeouts>disabled</test.timeouts>
      </properties>
    </profile>
    <!-- Many other tests use the permissions, links or programs of Linux. -->
    <profile>
      <id>windows</id>
      <activation>
        <os>
          <family>windows</family>
        </os>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <includes>
                <include>io/balsa/paper/*Test.java</include>
              </includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Chosen tests may be made to last for hours, as contributing.md shows. -->
    <profile>
      <id>chosen-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <surefire.timeout>0</surefire.timeout>
        <test.timeouts>disabled</test.timeouts>
      </properties>
    </profile>
    <profile>
      <id>chosen-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <failsafe.timeout>0</failsafe.timeout>
        <test.timeouts>disabled</test.timeouts>
      </properties>
    </profile>
  </profiles>
</project>
