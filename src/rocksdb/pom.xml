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
  <artifactId>balsa-rocksdb</artifactId>

  <name>Balsa RocksDB</name>
  <description>RocksDB as the engine for state on disk</description>

  <properties>
    <module.name>io.balsa.rocksdb</module.name>
    <!-- All classes are internal, but a release needs a Javadoc jar. -->
    <javadoc.files>io/balsa/rocksdb/RocksProvider.java,io/balsa/rocksdb/package-info.java</javadoc.files>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-core</artifactId>
    </dependency>
    <!-- Has the native library for each platform. Balsa uses it under the Apache License 2.0, one of its two. -->
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <version>${rocksdb.version}</version>
    </dependency>
  </dependencies>

  <build>
    <directory>${build.folder}/rocksdb</directory>
    <sourceDirectory>java</sourceDirectory>
    <resources>
      <resource>
        <directory>resources</directory>
      </resource>
    </resources>
  </build>
</project>
