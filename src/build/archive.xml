<?xml version="1.0" encoding="UTF-8"?>
<!-- The folder built just before (see folder.xml), under its own name. StoredGzip makes it target/balsa-VERSION.tar.gz. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archive</id>
  <formats>
    <format>tar</format>
  </formats>
  <baseDirectory>${project.build.finalName}</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${build.folder}/${project.build.finalName}</directory>
      <outputDirectory/>
      <excludes>
        <exclude>bin/**</exclude>
        <!-- Made by bin/cds.sh, for where it was run. -->
        <exclude>lib/cds-*/**</exclude>
        <exclude>lib/cds-*</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${build.folder}/${project.build.finalName}/bin</directory>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
</assembly>
