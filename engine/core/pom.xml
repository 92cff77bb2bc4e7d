<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-core</artifactId>
  <name>Ibid core</name>
  <description>Ibid's engine: merging, storage, queries and the sync protocol. Internal; applications depend on ibid-peer or ibid-lite.</description>

  <properties>
    <ibid.reads>dev/distribution/src/archive/licenses/Unicode.txt dev/distribution/src/archive/licenses/BSD-3-Clause.txt</ibid.reads>
    <ibid.versioned>io/ibid/core/platform/JdkIntrinsics.class</ibid.versioned>
  </properties>

  <dependencies>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- The jar holds a relocated copy. Unlike a provided dependency, an optional one appears in the SBOM. -->
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- The licences of RE2/J, and of the data from which the table of words is made. -->
      <resource>
        <directory>../../dev/distribution/src/archive/licenses</directory>
        <includes><include>BSD-3-Clause.txt</include><include>Unicode.txt</include></includes>
        <targetPath>META-INF/ibid-core</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId></plugin>
      <!-- The tests of bad input throw millions of exceptions. On a thread of its own, a test does not pay for JUnit's frames in each of them. -->
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <junit.jupiter.execution.timeout.thread.mode.default>separate_thread</junit.jupiter.execution.timeout.thread.mode.default>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <!-- Rewrites the classes for JDK 17, and fails if they use what it or Android's API 26 lacks. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <dependencies>
          <dependency><groupId>io.ibid</groupId><artifactId>ibid-backport</artifactId><version>${project.version}</version></dependency>
          <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j}</version></dependency>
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
              </arguments>
            </configuration>
          </execution>
          <!-- RE2/J is an automatic module, which jlink rejects. -->
          <execution>
            <id>relocate-re2j</id>
            <phase>compile</phase>
            <goals><goal>java</goal></goals>
            <configuration>
              <mainClass>io.ibid.backport.Relocation</mainClass>
              <includePluginDependencies>true</includePluginDependencies>
              <includeProjectDependencies>false</includeProjectDependencies>
              <arguments>
                <argument>${project.build.outputDirectory}</argument>
                <argument>com.google.re2j.Pattern</argument>
                <argument>ibid.shaded.re2j</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Android's build tools leave out the versioned classes of a multi-release jar. -->
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>versioned-classes</id>
            <phase>process-classes</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <resources>
                <resource><directory>${project.build.outputDirectory}</directory><includes><include>${ibid.versioned}</include></includes></resource>
              </resources>
              <outputDirectory>${project.build.outputDirectory}/META-INF/versions/17</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive><manifestEntries><Multi-Release>true</Multi-Release></manifestEntries></archive>
          <excludes><exclude>${ibid.versioned}</exclude></excludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
