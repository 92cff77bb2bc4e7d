<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-android-example-tests</artifactId>
  <name>Tests of the Android example</name>
  <description>The main code is a phone: the example without its screen, under Robolectric. The tests start it as a process.</description>

  <properties>
    <ibid.reads>examples/android</ibid.reads>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <ibid.test.jvms>1</ibid.test.jvms>
    <example>${project.basedir}/../android/app/src/main/kotlin/com/example/tasks</example>
  </properties>

  <!-- Robolectric needs two libraries of AndroidX. -->
  <repositories>
    <repository><id>central</id><url>https://repo.maven.apache.org/maven2</url></repository>
    <repository><id>google</id><url>https://maven.google.com</url></repository>
  </repositories>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-android</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.robolectric</groupId><artifactId>robolectric</artifactId><version>${robolectric}</version></dependency>
    <dependency><groupId>org.robolectric</groupId><artifactId>android-all</artifactId><version>${android.oldest}</version></dependency>
    <dependency>
      <groupId>org.robolectric</groupId><artifactId>android-all-instrumented</artifactId>
      <version>${android.newest}-${robolectric.instrumentation}</version><scope>runtime</scope>
    </dependency>
    <dependency><groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version></dependency>

    <dependency><groupId>io.ibid</groupId><artifactId>ibid-cli</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
    <!-- For its description of API 26, and the libraries that read it. -->
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-backport</artifactId><version>${project.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.jetbrains.kotlin</groupId>
        <artifactId>kotlin-maven-plugin</artifactId>
        <version>${kotlin}</version>
        <configuration>
          <jvmTarget>17</jvmTarget>
          <args><arg>-Werror</arg><arg>-Xsuppress-version-warnings</arg></args>
          <compilerPlugins><plugin>kotlinx-serialization</plugin></compilerPlugins>
          <sourceDirs>
            <sourceDir>${project.basedir}/src/main/kotlin</sourceDir>
            <sourceDir>${example}/TasksApplication.kt</sourceDir>
            <sourceDir>${example}/TaskList.kt</sourceDir>
            <sourceDir>${example}/Session.kt</sourceDir>
            <sourceDir>${example}/TaskPhotos.kt</sourceDir>
          </sourceDirs>
        </configuration>
        <dependencies>
          <dependency><groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-maven-serialization</artifactId><version>${kotlin}</version></dependency>
        </dependencies>
        <executions>
          <execution><id>compile</id><goals><goal>compile</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>phone-classpath</id>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeTypes>jar</includeTypes>
              <outputFile>${project.build.directory}/phone-classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes><exclude>org.robolectric:*</exclude></classpathDependencyExcludes>
          <systemPropertyVariables>
            <ibid.build>${project.build.directory}</ibid.build>
            <!-- The module android prepares this folder. -->
            <ibid.robolectric>${project.basedir}/../../sdks/android/${ibid.target}/robolectric</ibid.robolectric>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>long</id>
      <activation><property><name>ibid.long</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>framework-of-the-stand-in-sdk</id>
                <goals><goal>copy</goal></goals>
                <configuration>
                  <artifact>org.robolectric:android-all:${android.newest}</artifact>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <stripVersion>true</stripVersion>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
