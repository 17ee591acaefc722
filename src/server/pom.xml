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
  <artifactId>balsa</artifactId>

  <name>Balsa server</name>
  <description>A Raft node as a process: HTTP, metrics, dashboard, command line</description>

  <properties>
    <module.name>io.balsa.server</module.name>
    <!-- All classes are internal, but a release needs a Javadoc jar. -->
    <javadoc.files>io/balsa/http/HttpServerProvider.java,io/balsa/http/package-info.java</javadoc.files>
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
      <artifactId>balsa-core</artifactId>
    </dependency>
    <!-- Only for the bill of materials: the jar of the core has a copy of it. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <!-- For the distribution. A program that depends on this module does not get its 92 MB. -->
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-rocksdb</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <!-- For the distribution too, whose jars then suffice for an actor client. -->
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-pekko</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <!-- For the distribution too. Its state machine needs nothing of Pekko Persistence. -->
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-persistence</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- It is only built first, for the Maven repository in the distribution. -->
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-http-core_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <version>${logback.version}</version>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline</artifactId>
      <version>${jline.version}</version>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
      <version>${hdrhistogram.version}</version>
    </dependency>
  </dependencies>

  <build>
    <directory>${build.folder}/server</directory>
    <sourceDirectory>java</sourceDirectory>
    <resources>
      <resource>
        <directory>resources</directory>
      </resource>
    </resources>
  </build>

  <profiles>
    <!-- A library user needs no distribution: with -Dmaven.test.skip, only -Pdistribution builds it. -->
    <profile>
      <id>distribution</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <build>
        <plugins>
          <!-- mvn package leaves target/balsa-VERSION/ with bin, conf, lib and the manual, and the same in two archives. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-assembly-plugin</artifactId>
            <configuration>
              <attach>false</attach>
              <appendAssemblyId>false</appendAssemblyId>
              <tarLongFileMode>posix</tarLongFileMode>
            </configuration>
            <executions>
              <execution>
                <id>folder</id>
                <phase>package</phase>
                <goals>
                  <goal>single</goal>
                </goals>
                <configuration>
                  <outputDirectory>${build.folder}</outputDirectory>
                  <descriptors>
                    <descriptor>../build/folder.xml</descriptor>
                  </descriptors>
                </configuration>
              </execution>
              <execution>
                <id>archive</id>
                <phase>package</phase>
                <goals>
                  <goal>single</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <descriptors>
                    <descriptor>../build/archive.xml</descriptor>
                  </descriptors>
                </configuration>
              </execution>
              <execution>
                <id>slim</id>
                <phase>package</phase>
                <goals>
                  <goal>single</goal>
                </goals>
                <configuration>
                  <appendAssemblyId>true</appendAssemblyId>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <descriptors>
                    <descriptor>../build/slim.xml</descriptor>
                  </descriptors>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <!-- The manual for the distribution, which has no sources: links to them become plain text, and Maven is left out. -->
              <execution>
                <id>manual</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <copy todir="${project.build.directory}/docs" overwrite="true" encoding="UTF-8">
                      <fileset dir="${maven.multiModuleProjectDirectory}" includes="README.md"/>
                      <filterchain>
                        <tokenfilter>
                          <filetokenizer/>
                          <replaceregex pattern="!\[[^]]*\]\(src/[^)]*\)\r?\n\r?\n" replace="" flags="g"/>
                          <replaceregex pattern=", Maven, and a clone.*?first use\." replace=". Run all commands in this folder." flags="s"/>
                          <replaceregex pattern="\*\*Test\.\*\*.*\r?\n\r?\n" replace=""/>
                          <replaceregex pattern="target/balsa-[^/]*/" replace="" flags="g"/>
                          <replaceregex pattern="\]\(src/site/markdown/" replace="](manual/" flags="g"/>
                          <replaceregex pattern="\[([^]]+)\]\(src/[^)]*\)" replace="\1" flags="g"/>
                        </tokenfilter>
                      </filterchain>
                    </copy>
                    <copy todir="${project.build.directory}/docs/manual" overwrite="true" encoding="UTF-8">
                      <fileset dir="${maven.multiModuleProjectDirectory}/src/site/markdown"/>
                      <filterchain>
                        <tokenfilter>
                          <filetokenizer/>
                          <replaceregex pattern="target/balsa-[0-9.]*/(lib|examples)" replace="\1" flags="g"/>
                          <replaceregex pattern="\]\(\.\./\.\./\.\./" replace="](../" flags="g"/>
                          <replaceregex pattern="\[([^]]+)\]\(\.\./\.\./[^)]*\)" replace="\1" flags="g"/>
                        </tokenfilter>
                      </filterchain>
                    </copy>
                  </target>
                </configuration>
              </execution>
              <!-- The program of the README and its test, as a Maven project. Without a package, java runs the file as it is. -->
              <execution>
                <id>examples</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <property name="tests" value="${maven.multiModuleProjectDirectory}/src/test"/>
                    <copy todir="${project.build.directory}/docs/examples" overwrite="true" encoding="UTF-8">
                      <fileset dir="${tests}/resources/example" includes="pom.xml logback.xml"/>
                      <fileset dir="${tests}/java/io/balsa/example" includes="Orders.java OrdersTest.java"/>
                      <firstmatchmapper>
                        <globmapper from="*Test.java" to="src/test/java/*Test.java"/>
                        <globmapper from="*.java" to="src/main/java/*.java"/>
                        <globmapper from="logback.xml" to="src/main/resources/logback.xml"/>
                        <identitymapper/>
                      </firstmatchmapper>
                      <filterchain>
                        <tokenfilter>
                          <filetokenizer/>
                          <replaceregex pattern="^package .*\s+" replace=""/>
                        </tokenfilter>
                      </filterchain>
                    </copy>
                  </target>
                </configuration>
              </execution>
              <!-- Balsa's libraries as a Maven repository, so that a user of the distribution needs no sources. -->
              <execution>
                <id>repository</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <property name="root" value="${maven.multiModuleProjectDirectory}"/>
                    <property name="group" value="${project.build.directory}/docs/repository/io/balsa"/>
                    <delete dir="${group}"/>
                    <!-- The folder would keep the artifacts for Scala 3 of an earlier build. -->
                    <delete dir="${distribution}/repository"/>
                    <copy file="${root}/pom.xml" tofile="${group}/balsa-parent/${project.version}/balsa-parent-${project.version}.pom"/>
                    <copy file="${build.folder}/core/published.pom" tofile="${group}/balsa-core/${project.version}/balsa-core-${project.version}.pom"/>
                    <copy todir="${group}">
                      <fileset dir="${root}/src" includes="bom/pom.xml client/pom.xml pekko/pom.xml persistence/pom.xml rocksdb/pom.xml testkit/pom.xml"/>
                      <regexpmapper from="^(\w+)/" to="balsa-\1/${project.version}/balsa-\1-${project.version}.pom" handledirsep="true"/>
                    </copy>
                    <copy todir="${group}">
                      <fileset dir="${build.folder}" includes="client/*.jar core/*.jar pekko/*.jar persistence/*.jar rocksdb/*.jar testkit/*.jar"/>
                      <fileset dir="${build.folder}" includes="pekko_3/*.jar persistence_3/*.jar">
                        <exclude name="**" if="scala3.skip"/>
                      </fileset>
                      <regexpmapper from="^(\w+)/(balsa-\1-\Q${project.version}\E\.jar)$" to="balsa-\1/${project.version}/\2" handledirsep="true"/>
                    </copy>
                    <copy todir="${group}">
                      <fileset dir="${root}/src" includes="pekko/scala3/pom.xml persistence/scala3/pom.xml">
                        <exclude name="**" if="scala3.skip"/>
                      </fileset>
                      <regexpmapper from="^(\w+)/" to="balsa-\1_3/${project.version}/balsa-\1_3-${project.version}.pom" handledirsep="true"/>
                    </copy>
                  </target>
                </configuration>
              </execution>
              <execution>
                <id>slim-jar</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <property name="slim.jar" value="${project.build.directory}/rocksdbjni-${rocksdb.version}.jar"/>
                    <copy file="${org.rocksdb:rocksdbjni:jar}" tofile="${slim.jar}" overwrite="true"/>
                    <java classname="io.balsa.rocksdb.SlimJar" classpathref="maven.runtime.classpath" fork="true" failonerror="true">
                      <!-- The jar has the times of its files, and a release must have the same bytes everywhere. -->
                      <jvmarg value="-Duser.timezone=UTC"/>
                      <arg file="${slim.jar}"/>
                      <arg line="librocksdbjni-linux64.so librocksdbjni-linux64-musl.so"/>
                      <arg line="librocksdbjni-linux-aarch64.so librocksdbjni-linux-aarch64-musl.so"/>
                      <arg line="librocksdbjni-osx-arm64.jnilib librocksdbjni-win64.dll"/>
                    </java>
                  </target>
                </configuration>
              </execution>
              <execution>
                <id>gzip</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <java sourcefile="${project.basedir}/../build/StoredGzip.java" fork="true" failonerror="true">
                      <jvmarg value="-XX:TieredStopAtLevel=1"/>
                      <arg file="${project.build.directory}/${project.build.finalName}-slim.tar"/>
                      <arg file="${distribution}-slim.tar.gz"/>
                      <!-- The last one: src/build/distribution.sh takes it for the end of the build. -->
                      <arg file="${project.build.directory}/${project.build.finalName}.tar"/>
                      <arg file="${distribution}.tar.gz"/>
                    </java>
                    <delete dir="${project.build.directory}" includes="*.tar rocksdbjni-*.jar"/>
                    <attachartifact file="${distribution}-slim.tar.gz" classifier="slim" type="tar.gz"/>
                    <attachartifact file="${distribution}.tar.gz" type="tar.gz"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!--
      Builds the artifacts for Scala 3 first, for the Maven repository in the distribution. A node needs none of them, so
      src/build/distribution.sh passes -Dscala3.skip.
    -->
    <profile>
      <id>scala3</id>
      <activation>
        <property>
          <name>!scala3.skip</name>
        </property>
      </activation>
      <dependencies>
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
      </dependencies>
    </profile>
    <!-- As in the parent. -->
    <profile>
      <id>checks</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <build>
        <plugins>
          <!--
            The archives of classes, for the tests that start some hundred nodes and clients. They are made in the background,
            while the tests are compiled. src/test/pom.xml makes sure that they exist.
          -->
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
                  <async>true</async>
                  <executable>${distribution}/bin/cds.sh</executable>
                  <commandlineArgs>--if-missing ${cds.options}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
