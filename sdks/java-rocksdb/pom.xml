<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-peer</artifactId>
  <name>Ibid peer</name>
  <description>Ibid's Java SDK with RocksDB: an embedded, offline-first document database that syncs peer to peer and with a server.</description>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-lite</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.spotbugs</groupId><artifactId>spotbugs-annotations</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy-agent</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-console</artifactId><version>${junit}</version><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Rewrites the classes for JDK 17, and fails if they use what it lacks. -->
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
                <argument>jdk-only</argument>
                <argument>${project.build.outputDirectory}</argument>
                <argument>${maven.multiModuleProjectDirectory}/engine/core/${ibid.target}/classes</argument>
                <argument>${maven.multiModuleProjectDirectory}/engine/runtime/${ibid.target}/classes</argument>
                <argument>${maven.multiModuleProjectDirectory}/hosts/jvm/${ibid.target}/classes</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId></plugin>
      <!-- The API of this artifact is that of ibid-lite. -->
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration><sourcepath>${project.basedir}/../java/src/main/java</sourcepath></configuration>
      </plugin>
      <!-- ArchiveTest compares `ibid classpath` with this list. -->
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
