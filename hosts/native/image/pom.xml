<?xml version="1.0" encoding="UTF-8"?>
<!-- Pins the builder of the native image. This is no module of the build: compile.sh has Maven fetch these jars. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.ibid</groupId>
  <artifactId>ibid-image-builder</artifactId>
  <version>0</version>
  <packaging>pom</packaging>

  <properties>
    <!-- The substitutions in src depend on this version. Change it only with a run of the long tests of the native image. -->
    <graalvm>25.0.2</graalvm>
  </properties>

  <dependencies>
    <dependency><groupId>org.graalvm.nativeimage</groupId><artifactId>svm</artifactId><version>${graalvm}</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
    </plugins>
  </build>
</project>
