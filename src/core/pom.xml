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
  <artifactId>balsa-core</artifactId>

  <name>Balsa core</name>
  <description>Raft for Apache Pekko: consensus, log, state machine host, client</description>

  <properties>
    <module.name>io.balsa.core</module.name>
    <api.skip>false</api.skip>
    <!-- No program can use these members without internal classes, or name the records of a private interface. -->
    <api.internal>io.balsa.shaded;io.balsa.role.Environment#Environment(*,*,*,*,*,*,*,*,*,*,*);io.balsa.kv.Placement$OnDisk;io.balsa.kv.Placement$OnHeap;io.balsa.client.RaftClient$Setup#RaftClient$Setup(*,*,*,*,*,*);io.balsa.client.RaftClient$Setup#dialer()</api.internal>
  </properties>

  <!-- Programs that embed a node bring their own logging backend and HTTP server. -->
  <dependencies>
    <!-- The jar has a copy of it, and the published POM does not name it (decision 43). Pekko brings its libraries. -->
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-client</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-typed_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-remote_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-serialization-jackson_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-slf4j_${scala.binary.version}</artifactId>
    </dependency>
    <!-- Only for the bill of materials: the jar of the core has a copy of it. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <!-- Only programs that use io.balsa.coordination.shedlock need it, and they have it already. -->
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- For io.balsa.monitor. The server has it, and so has an application with metrics. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <directory>${build.folder}/core</directory>
    <sourceDirectory>java</sourceDirectory>
    <resources>
      <resource>
        <directory>resources</directory>
      </resource>
    </resources>
    <plugins>
      <!-- Otherwise a second build would copy the client into a jar that has it. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <dependencyReducedPomLocation>${project.build.directory}/published.pom</dependencyReducedPomLocation>
              <artifactSet>
                <includes>
                  <include>io.balsa:balsa-client</include>
                </includes>
              </artifactSet>
              <!--
                Pekko brings the modules of Jackson that the client has copied. The copy of Bouncy Castle stays: Pekko
                would verify the signature of the whole library at each start, and that signature breaks a single jar.
              -->
              <filters>
                <filter>
                  <artifact>io.balsa:balsa-client</artifact>
                  <excludes>
                    <exclude>META-INF/LICENSE</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/NOTICE</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>io/balsa/shaded/jackson/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>io.balsa.shaded.jackson</pattern>
                  <shadedPattern>com.fasterxml.jackson.datatype</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <overview>${project.basedir}/overview.html</overview>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- After the compiler, so that only the jars of sources and Javadoc get the client's sources. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <version>3.9.1</version>
            <executions>
              <execution>
                <id>client</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>add-source</goal>
                </goals>
                <configuration>
                  <sources>
                    <source>../client/java</source>
                  </sources>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
