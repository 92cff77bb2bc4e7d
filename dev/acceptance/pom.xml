<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-acceptance</artifactId>
  <name>Ibid acceptance</name>
  <description>Tests of the whole product: real processes, browsers and brokers.</description>

  <properties>
    <!-- Much of the time of processes is waiting. -->
    <ibid.test.jvms>3</ibid.test.jvms>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-cli</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-simulation</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-native</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-bench</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>selenium</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>typescript</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>alone</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <forkCount>1</forkCount>
              <groups>alone</groups>
              <excludedGroups>${ibid.tags.excluded}</excludedGroups>
              <!-- A class may have tests in both executions, and one report would replace the other. -->
              <reportNameSuffix>alone</reportNameSuffix>
              <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
