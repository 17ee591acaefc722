<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>2.0.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>balsa-persistence_3</artifactId>

  <name>Balsa for Pekko Persistence in Scala 3</name>
  <description>The classes of balsa-persistence, with Pekko's artifacts for Scala 3</description>

  <properties>
    <module.name>io.balsa.persistence</module.name>
    <!-- The same sources are checked as balsa-persistence. Scala 3 gives Pekko's base classes raw signatures. -->
    <linter>-Xlint:-unchecked</linter>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Pekko asks for this one; ssl-config and Jackson's module for Scala ask for older ones. -->
      <dependency>
        <groupId>org.scala-lang</groupId>
        <artifactId>scala3-library_3</artifactId>
        <version>3.3.4</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-pekko_3</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-rocksdb</artifactId>
      <exclusions>
        <exclusion>
          <groupId>org.apache.pekko</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-query_3</artifactId>
      <version>${pekko-scala3.version}</version>
    </dependency>
    <!-- An application with projections brings its own version. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-projection-core_3</artifactId>
      <version>1.1.0</version>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <directory>${build.folder}/persistence_3</directory>
    <sourceDirectory>../java</sourceDirectory>
    <resources>
      <resource>
        <directory>../resources</directory>
      </resource>
    </resources>
  </build>

  <profiles>
    <!-- The libraries of an application, for Scala3IT. -->
    <profile>
      <id>soak</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>libraries</id>
                <phase>package</phase>
                <goals>
                  <goal>build-classpath</goal>
                </goals>
                <configuration>
                  <outputFile>${project.build.directory}/classpath</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
