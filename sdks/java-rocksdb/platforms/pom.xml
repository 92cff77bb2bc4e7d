<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-rocksdb</artifactId>
  <packaging>pom</packaging>
  <name>Ibid rocksdb</name>
  <description>RocksDB's unchanged classes with the native library of one platform, which the classifier names. Replaces org.rocksdb:rocksdbjni.</description>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>rocksdbjni</id>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems><artifactItem><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></artifactItem></artifactItems>
              <excludes>*-linux32*,*-ppc64le*,*-riscv64*,*-s390x*</excludes>
              <outputDirectory>${project.build.directory}/rocksdbjni-${rocksdb}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>licenses</id>
            <phase>process-resources</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <resources>
                <resource><directory>${maven.multiModuleProjectDirectory}/dev/distribution/src/archive/licenses</directory></resource>
                <resource><directory>${maven.multiModuleProjectDirectory}</directory><includes><include>LICENSE</include></includes></resource>
              </resources>
              <outputDirectory>${project.build.directory}/rocksdbjni-${rocksdb}/META-INF/licenses</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <classesDirectory>${project.build.directory}/rocksdbjni-${rocksdb}</classesDirectory>
          <includes><include>org/**</include><include>META-INF/licenses/*</include></includes>
          <!-- The name that the original jar gets from its file name, and that ibid.peer requires. -->
          <archive><manifestEntries><Automatic-Module-Name>rocksdbjni</Automatic-Module-Name></manifestEntries></archive>
        </configuration>
        <executions>
          <execution>
            <id>linux-x64</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>linux-x64</classifier><includes combine.children="append"><include>*-linux64.so</include></includes></configuration>
          </execution>
          <execution>
            <id>linux-arm64</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>linux-arm64</classifier><includes combine.children="append"><include>*-linux-aarch64.so</include></includes></configuration>
          </execution>
          <execution>
            <id>linux-x64-musl</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>linux-x64-musl</classifier><includes combine.children="append"><include>*-linux64-musl.so</include></includes></configuration>
          </execution>
          <execution>
            <id>linux-arm64-musl</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>linux-arm64-musl</classifier><includes combine.children="append"><include>*-linux-aarch64-musl.so</include></includes></configuration>
          </execution>
          <execution>
            <id>macos-x64</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>macos-x64</classifier><includes combine.children="append"><include>*-osx-x86_64.jnilib</include></includes></configuration>
          </execution>
          <execution>
            <id>macos-arm64</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>macos-arm64</classifier><includes combine.children="append"><include>*-osx-arm64.jnilib</include></includes></configuration>
          </execution>
          <execution>
            <id>windows-x64</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>windows-x64</classifier><includes combine.children="append"><include>*-win64.dll</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
