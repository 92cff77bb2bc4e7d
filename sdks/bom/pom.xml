<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-bom</artifactId>
  <packaging>pom</packaging>
  <name>Ibid BOM</name>
  <description>Gives all of Ibid's libraries the same version, and manages no other library.</description>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-android</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-android</artifactId><version>${project.version}</version><type>aar</type></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-bluez</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-junit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-jvm</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-kotlin-sdk</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-lite</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-peer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-rocksdb</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-rocksdb</artifactId><version>${project.version}</version><classifier>linux-x64</classifier></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-rocksdb</artifactId><version>${project.version}</version><classifier>linux-arm64</classifier></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-rocksdb</artifactId><version>${project.version}</version><classifier>linux-x64-musl</classifier></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-rocksdb</artifactId><version>${project.version}</version><classifier>linux-arm64-musl</classifier></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-rocksdb</artifactId><version>${project.version}</version><classifier>macos-x64</classifier></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-rocksdb</artifactId><version>${project.version}</version><classifier>macos-arm64</classifier></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-rocksdb</artifactId><version>${project.version}</version><classifier>windows-x64</classifier></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- Publishes this pom without its parent, which would impose its versions of Jackson and other libraries on an app. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.9.0</version>
        <executions>
          <execution>
            <id>flatten</id>
            <phase>process-resources</phase>
            <goals><goal>flatten</goal></goals>
            <configuration>
              <flattenMode>ossrh</flattenMode>
              <pomElements>
                <dependencyManagement>interpolate</dependencyManagement>
                <dependencies>remove</dependencies>
              </pomElements>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <updatePomFile>true</updatePomFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
