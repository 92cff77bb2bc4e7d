<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-calls</artifactId>
  <name>Ibid calls</name>
  <description>The engine's interface for the Wasm host and the native library. Internal; Java applications do not need it.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <skipPublishing>true</skipPublishing>
    <ibid.test.jvms>1</ibid.test.jvms>
  </properties>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-runtime</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Rewrites the classes like those of the runtime, because the Wasm compiler also lacks newer calls. -->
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
                <argument>${maven.multiModuleProjectDirectory}/engine/core/${ibid.target}/classes</argument>
                <argument>${maven.multiModuleProjectDirectory}/engine/runtime/${ibid.target}/classes</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
