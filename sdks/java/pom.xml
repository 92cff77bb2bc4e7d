<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.4.0</version>
  </parent>
  <artifactId>ibid-lite</artifactId>
  <name>Ibid lite</name>
  <description>Ibid's Java SDK without native code: an embedded, offline-first document database that syncs peer to peer and with a server.</description>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-core</artifactId></dependency>
    <dependency><groupId>org.jmdns</groupId><artifactId>jmdns</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <!-- Unused here. Ditto's SDK brings these annotations, so applications use them without declaring them. -->
    <dependency><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Rewrites the classes for JDK 17, and fails if they use what it or Android's API 26 lacks. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <dependencies>
          <dependency><groupId>io.ibid</groupId><artifactId>ibid-backport</artifactId><version>${project.version}</version></dependency>
        </dependencies>
        <executions>
          <execution>
            <id>backport</id>
            <phase>compile</phase>
            <goals><goal>java</goal></goals>
            <configuration>
              <mainClass>io.ibid.backport.Backport</mainClass>
              <includePluginDependencies>true</includePluginDependencies>
              <includeProjectDependencies>false</includeProjectDependencies>
              <arguments>
                <argument>android</argument>
                <argument>${project.build.outputDirectory}</argument>
                <argument>${project.basedir}/../core/${ibid.target}/classes</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId></plugin>
      <!-- The comments of the API are held to what Javadoc takes without a warning; this costs the compiler next to nothing. -->
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-Xdoclint:all/protected,-missing</arg>
                <arg>-Xdoclint/package:io.ibid,io.ibid.legacy,io.ibid.serialization,io.ibid.transports</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Which commit this is, for system:system_info. -->
      <plugin>
        <groupId>io.github.git-commit-id</groupId>
        <artifactId>git-commit-id-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>commit</id>
            <goals><goal>revision</goal></goals>
            <configuration>
              <generateGitPropertiesFile>true</generateGitPropertiesFile>
              <generateGitPropertiesFilename>${project.build.outputDirectory}/io/ibid/peer/release.properties</generateGitPropertiesFilename>
              <includeOnlyProperties><includeOnlyProperty>^git.commit.id$</includeOnlyProperty></includeOnlyProperties>
              <commitIdGenerationMode>flat</commitIdGenerationMode>
              <failOnNoGitDirectory>false</failOnNoGitDirectory>
              <useNativeGit>false</useNativeGit>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- ArchiveTest compares the lite class path with this list. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>classpath</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
