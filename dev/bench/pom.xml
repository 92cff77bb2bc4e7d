<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-bench</artifactId>
  <name>Ibid bench</name>

  <properties>
    <ibid.test.jvms>1</ibid.test.jvms>
    <!-- This module is no library, so the Maven repository of a release lacks it. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-simulation</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-cluster</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-postgres</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testbed</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-peer</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-server</artifactId></dependency>
    <dependency><groupId>io.helidon.webserver</groupId><artifactId>helidon-webserver</artifactId></dependency>
    <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
