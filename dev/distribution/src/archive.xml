<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archive</id>
  <formats><format>tar.gz</format><format>zip</format></formats>
  <!-- Modes and line ends are stated, so that the archive does not depend on the umask or on Git's settings. -->
  <fileSets>
    <fileSet>
      <directory>src/archive</directory>
      <outputDirectory/>
      <excludes><exclude>bin/*</exclude></excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <lineEnding>unix</lineEnding>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}/manual</directory>
      <!-- The templates have a .gitignore. -->
      <useDefaultExcludes>false</useDefaultExcludes>
      <outputDirectory/>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${ibid.site}</directory>
      <outputDirectory>site</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
  <files>
    <file><source>src/archive/bin/ibid</source><outputDirectory>bin</outputDirectory><fileMode>0755</fileMode><lineEnding>unix</lineEnding></file>
    <file><source>src/archive/bin/ibid.bat</source><outputDirectory>bin</outputDirectory><fileMode>0644</fileMode><lineEnding>dos</lineEnding></file>
    <file><source>${project.build.directory}/ibid.bash</source><outputDirectory>completion</outputDirectory><fileMode>0644</fileMode></file>
    <file><source>../../LICENSE</source><fileMode>0644</fileMode></file>
    <file><source>../../LICENSE</source><outputDirectory>licenses</outputDirectory><destName>Apache-2.0.txt</destName><fileMode>0644</fileMode></file>
  </files>
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </dependencySet>
  </dependencySets>
</assembly>
