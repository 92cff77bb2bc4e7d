<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-format</artifactId>
  <packaging>pom</packaging>
  <name>Format of the sources</name>
  <description>Checks the sources of all modules, while the core is compiled. `mvn spotless:apply` formats them.</description>

  <build>
    <!-- Not below .mvn: what changes there makes ./ibid build again. -->
    <directory>${maven.multiModuleProjectDirectory}/target/format</directory>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <baseDir>${maven.multiModuleProjectDirectory}</baseDir>
          <java>
            <includes><include>.mvn/**/*.java</include><include>cli/src/**/*.java</include><include>*/*/src/**/*.java</include><include>examples/**/*.java</include><include>hosts/native/image/**/*.java</include><include>sdks/js/react-native/**/*.java</include></includes>
            <palantirJavaFormat><version>${palantir}</version></palantirJavaFormat>
          </java>
          <kotlin>
            <includes><include>sdks/*/src/**/*.kt</include><include>examples/**/*.kt</include><include>examples/**/*.kts</include></includes>
            <excludes><exclude>**/target/**</exclude><exclude>**/build/**</exclude></excludes>
            <ktlint>
              <version>${ktlint}</version>
              <editorConfigPath>${maven.multiModuleProjectDirectory}/.editorconfig</editorConfigPath>
            </ktlint>
          </kotlin>
        </configuration>
        <executions>
          <execution><goals><goal>check</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
