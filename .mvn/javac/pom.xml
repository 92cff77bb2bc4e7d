<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-javac</artifactId>
  <name>Compiler of the checked build</name>
  <description>Lets Maven's compiler plugin keep Error Prone loaded from one module to the next.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <skipPublishing>true</skipPublishing>
  </properties>

  <dependencies>
    <!-- The compiler plugin brings this library. -->
    <dependency><groupId>org.codehaus.plexus</groupId><artifactId>plexus-compiler-javac</artifactId><version>2.17.0</version><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <!-- Not below .mvn: what changes there makes ./ibid build again. -->
    <directory>${maven.multiModuleProjectDirectory}/target/javac</directory>
    <!-- A folder named src would activate the profile warm-javac, and this module cannot compile itself. -->
    <sourceDirectory>java</sourceDirectory>
    <resources><resource><directory>resources</directory></resource></resources>
  </build>
</project>
