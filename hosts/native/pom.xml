<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-native</artifactId>
  <name>Ibid native</name>
  <description>The Java side of libibid, the library for C and the languages that call C.</description>

  <properties>
    <!-- Users get this module compiled in libibid.so, or inside @ibid/react-native. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <skipPublishing>true</skipPublishing>
  </properties>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-calls</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-jvm</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-bluez</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-simulation</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- React Native runs these classes on Android. -->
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
                <argument>${maven.multiModuleProjectDirectory}/engine/calls/${ibid.target}/classes</argument>
                <argument>${maven.multiModuleProjectDirectory}/hosts/jvm/${ibid.target}/classes</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The build of the image reads this file. -->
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
