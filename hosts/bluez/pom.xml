<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-bluez</artifactId>
  <name>Ibid bluez</name>
  <description>Bluetooth LE for Ibid's SDK on Linux, through BlueZ.</description>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.testRelease>21</maven.compiler.testRelease>
    <ibid.test.jvms>1</ibid.test.jvms>
  </properties>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-lite</artifactId></dependency>
    <dependency><groupId>com.github.hypfvieh</groupId><artifactId>dbus-java-core</artifactId><version>${dbus-java}</version></dependency>
    <dependency><groupId>com.github.hypfvieh</groupId><artifactId>dbus-java-transport-native-unixsocket</artifactId><version>${dbus-java}</version></dependency>
    <dependency><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId><version>${jna}</version></dependency>
    <dependency>
      <groupId>io.ibid</groupId><artifactId>ibid-testbed</artifactId><scope>test</scope>
      <!-- The guest needs only RadioContract, and starts faster without RocksDB. -->
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
