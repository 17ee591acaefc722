<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>1.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>balsa-testkit</artifactId>

  <name>Balsa testkit</name>
  <description>Tests for programs that use Balsa: a simulator for state machines, and clusters of real nodes in one JVM</description>

  <properties>
    <module.name>io.balsa.testkit</module.name>
    <api.skip>false</api.skip>
    <api.internal>io.balsa.sim</api.internal>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-core</artifactId>
    </dependency>
    <!-- For TestClusterExtension, whose users have it already. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <directory>${build.folder}/testkit</directory>
    <sourceDirectory>java</sourceDirectory>
  </build>
</project>
