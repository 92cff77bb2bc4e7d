<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-jvm</artifactId>
  <name>Ibid JVM host</name>
  <description>The threads, files, sockets and radios with which a JVM runs Ibid's engine. Internal; applications depend on ibid-peer or ibid-lite.</description>

  <properties>
    <!-- Many of these tests wait for time limits to pass. -->
    <ibid.test.jvms>3</ibid.test.jvms>
  </properties>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-runtime</artifactId></dependency>
    <dependency><groupId>org.jmdns</groupId><artifactId>jmdns</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.conscrypt</groupId><artifactId>conscrypt-openjdk-uber</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-console</artifactId><version>${junit}</version><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId></plugin>
      <!-- Rewrites the classes for JDK 17, and fails if they use what it or Android's API 26 lacks. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <dependencies>
          <dependency><groupId>io.ibid</groupId><artifactId>ibid-backport</artifactId><version>${project.version}</version></dependency>
        </dependencies>
        <executions>
          <execution><id>lower</id><phase>package</phase></execution>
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
                <argument>${maven.multiModuleProjectDirectory}/engine/core/${ibid.target}/classes</argument>
                <argument>${maven.multiModuleProjectDirectory}/engine/runtime/${ibid.target}/classes</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- All of this module is internal, but Maven Central requires a jar of Javadoc. -->
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration><excludePackageNames>none</excludePackageNames></configuration>
      </plugin>
    </plugins>
  </build>
</project>
