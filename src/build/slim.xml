<?xml version="1.0" encoding="UTF-8"?>
<!-- As archive.xml, but with the jar of RocksDB that src/server/pom.xml has made for the common platforms. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>slim</id>
  <formats>
    <format>tar</format>
  </formats>
  <baseDirectory>${project.build.finalName}</baseDirectory>
  <files>
    <file>
      <source>${project.build.directory}/rocksdbjni-${rocksdb.version}.jar</source>
      <outputDirectory>lib</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
  </files>
  <fileSets>
    <fileSet>
      <directory>${build.folder}/${project.build.finalName}</directory>
      <outputDirectory/>
      <excludes>
        <exclude>bin/**</exclude>
        <exclude>lib/rocksdbjni-*.jar</exclude>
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
