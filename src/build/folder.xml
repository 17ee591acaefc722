<?xml version="1.0" encoding="UTF-8"?>
<!-- The folder that a node runs from: target/balsa-VERSION/ with bin, conf, lib and the manual. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>folder</id>
  <formats>
    <format>dir</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <files>
    <file>
      <source>${maven.multiModuleProjectDirectory}/src/build/THIRD-PARTY.txt</source>
      <outputDirectory/>
      <fileMode>0644</fileMode>
    </file>
  </files>
  <fileSets>
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}/bin</directory>
      <outputDirectory>bin</outputDirectory>
      <excludes>
        <exclude>bench.sh</exclude>
        <exclude>fuzz.sh</exclude>
        <exclude>release.sh</exclude>
        <exclude>schedules.sh</exclude>
        <exclude>sim.sh</exclude>
        <exclude>site.sh</exclude>
        <exclude>soak.sh</exclude>
        <exclude>test.sh</exclude>
      </excludes>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}/conf</directory>
      <outputDirectory>conf</outputDirectory>
      <fileMode>0644</fileMode>
    </fileSet>
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}</directory>
      <outputDirectory/>
      <includes>
        <include>CHANGELOG.md</include>
        <include>LICENSE</include>
      </includes>
      <fileMode>0644</fileMode>
    </fileSet>
    <!-- README.md, manual/, examples/ and repository/, which src/server/pom.xml has written. -->
    <fileSet>
      <directory>${project.build.directory}/docs</directory>
      <outputDirectory/>
      <fileMode>0644</fileMode>
    </fileSet>
    <!-- The site, if bin/site.sh has built it. That needs more than Maven, so a user's first build goes without. -->
    <fileSet>
      <directory>${build.folder}/site</directory>
      <outputDirectory>site</outputDirectory>
      <fileMode>0644</fileMode>
    </fileSet>
  </fileSets>
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>true</useProjectArtifact>
      <scope>runtime</scope>
      <!-- The jar of the core has their classes. -->
      <excludes>
        <exclude>io.balsa:balsa-client</exclude>
        <exclude>org.bouncycastle:bcprov-jdk18on</exclude>
      </excludes>
      <fileMode>0644</fileMode>
    </dependencySet>
  </dependencySets>
</assembly>
