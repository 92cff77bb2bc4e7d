<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>ibid-web</artifactId>
  <name>Ibid web</name>

  <properties>
    <teavm>0.16.0</teavm>
    <!-- Users get this module as Wasm in the npm package. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <skipPublishing>true</skipPublishing>
    <ibid.test.jvms>1</ibid.test.jvms>
  </properties>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-lite</artifactId></dependency>
    <dependency><groupId>org.teavm</groupId><artifactId>teavm-jso-apis</artifactId><version>${teavm}</version></dependency>
    <dependency><groupId>org.teavm</groupId><artifactId>teavm-jso</artifactId><version>${teavm}</version></dependency>
    <dependency><groupId>org.teavm</groupId><artifactId>teavm-core</artifactId><version>${teavm}</version></dependency>
    <dependency><groupId>org.teavm</groupId><artifactId>teavm-classlib</artifactId><version>${teavm}</version></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-cli</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
