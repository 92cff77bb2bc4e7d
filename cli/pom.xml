<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
  </parent>
  <artifactId>ibid-cli</artifactId>
  <name>Ibid cli</name>

  <properties>
    <!-- This module is no library, so the Maven repository of a release lacks it. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-server</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-cluster</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-transfer</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-postgres</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testbed</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-bluez</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <!-- Sends the System.Logger of Helidon to the same log. It affects the whole JVM, so the library ibid-server does not bring it. -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk-platform-logging</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The launcher reads target/fast/classpath. -->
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

  <profiles>
    <profile>
      <id>developer-commands</id>
      <activation><property><name>!ibid.productOnly</name></property></activation>
      <dependencies>
        <!-- Optional, which keeps both out of the archives. -->
        <dependency><groupId>io.ibid</groupId><artifactId>ibid-simulation</artifactId><optional>true</optional></dependency>
        <dependency><groupId>io.ibid</groupId><artifactId>ibid-bench</artifactId><optional>true</optional></dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- The launcher builds the simulator and the benchmarks only for their commands. -->
      <id>product-only</id>
      <activation><property><name>ibid.productOnly</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration><excludes><exclude>**/SimulateCommand.java</exclude><exclude>**/BenchCommand.java</exclude></excludes></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
