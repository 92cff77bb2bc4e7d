<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>service</groupId>
  <artifactId>ibid-tasks</artifactId>
  <version>1</version>

  <properties>
    <java.version>17</java.version>
    <ibid.version>0.7.0</ibid.version>
  </properties>

  <repositories>
    <!-- Ibid's libraries. -->
    <repository><id>ibid</id><url>file://${project.basedir}/ibid-maven</url></repository>
  </repositories>

  <dependencies>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webmvc</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-spring-boot-starter</artifactId><version>${ibid.version}</version></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-junit</artifactId><version>${ibid.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <finalName>${project.artifactId}</finalName>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- The server reads the same file. -->
      <resource><directory>.</directory><includes><include>schema.dql</include></includes></resource>
    </resources>
    <plugins>
      <plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId></plugin>
      <!-- Java up to 25.0.3 would run the old classes from the cache of an earlier jar, and a build with an older JDK writes no new cache. -->
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>delete-class-cache</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>target</directory><includes><include>app.aot</include></includes></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Checks the app's statements against its schema, before the tests. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.6.4</version>
        <executions>
          <execution>
            <id>lint</id>
            <phase>process-test-classes</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>ibid</executable>
              <commandlineArgs>lint --schema schema.dql src/main</commandlineArgs>
              <skip>${skipTests}</skip>
            </configuration>
          </execution>
          <!-- The class cache needs the libraries as plain jars, and not nested in one. -->
          <execution>
            <id>extract</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <commandlineArgs>-Djarmode=tools -jar target/ibid-tasks.jar extract --force --destination target/app</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Writes the class cache that java.options names. -->
      <id>class-cache</id>
      <activation><jdk>[25,)</jdk></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>class-cache</id>
                <phase>package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <commandlineArgs>
                    -XX:AOTCacheOutput=target/app.aot -Dspring.context.exit=onRefresh -cp target/app/ibid-tasks.jar service.CacheTraining
                    --ibid.directory=target/training/service --ibid.sync.auto-start=false
                  </commandlineArgs>
                  <outputFile>${project.build.directory}/class-cache.log</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
