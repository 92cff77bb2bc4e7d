<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-web</artifactId>
  <name>Ibid web</name>

  <properties>
    <teavm>0.16.0</teavm>
    <!-- With names, the stack traces and profiles of the Wasm are readable, and its file is twice as large. -->
    <ibid.wasm.names>false</ibid.wasm.names>
    <!-- Users get this module as Wasm in the npm package. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <skipPublishing>true</skipPublishing>
    <ibid.test.jvms>1</ibid.test.jvms>
  </properties>

  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-calls</artifactId></dependency>
    <!-- TeaVM's class files name these annotations, and the compiler warns when they are absent. -->
    <dependency><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId></dependency>
    <dependency><groupId>org.teavm</groupId><artifactId>teavm-jso-apis</artifactId><version>${teavm}</version></dependency>
    <dependency><groupId>org.teavm</groupId><artifactId>teavm-jso</artifactId><version>${teavm}</version></dependency>
    <dependency><groupId>org.teavm</groupId><artifactId>teavm-core</artifactId><version>${teavm}</version></dependency>
    <dependency><groupId>org.teavm</groupId><artifactId>teavm-classlib</artifactId><version>${teavm}</version></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-cli</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-simulation</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>wasm</id>
            <phase>process-classes</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>@${project.basedir}/compiler.options</argument>
                <argument>-Dibid.wasm.names=${ibid.wasm.names}</argument>
                <argument>-classpath</argument>
                <classpath/>
                <argument>io.ibid.web.compiler.WasmCompiler</argument>
                <argument>io.ibid.web.js.Main</argument>
                <argument>${project.basedir}/target/wasm</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>quick</id>
      <activation><property><name>ibid.quick</name></property></activation>
      <properties><exec.skip>true</exec.skip></properties>
    </profile>
  </profiles>
</project>
