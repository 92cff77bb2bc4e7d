<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-postgres</artifactId>
  <name>Ibid for PostgreSQL</name>
  <description>Keeps collections of a server equal to tables of PostgreSQL, in both directions.</description>

  <properties>
    <!-- This module is no library, so the Maven repository of a release lacks it. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-server</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <!-- The compiler warns if it cannot read the annotations of the driver. -->
    <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId><version>${checker.qual}</version><scope>provided</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk-platform-logging</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testbed</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
