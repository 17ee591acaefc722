<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa-spring-tests</artifactId>
    <version>2.0.0</version>
  </parent>
  <artifactId>balsa-spring-tests-boot4</artifactId>

  <name>Balsa tests for Spring Boot 4</name>

  <properties>
    <spring-boot.version>${spring-boot-4.version}</spring-boot.version>
  </properties>
</project>
