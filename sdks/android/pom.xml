<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <!-- Maven has no packaging for an AAR. The next comment sends Gradle to src/main/module.json, which names the AAR. -->
  <!-- do_not_remove: published-with-gradle-metadata -->
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ibid</groupId>
    <artifactId>ibid</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ibid-android</artifactId>
  <name>Ibid android</name>
  <description>Ibid for Android 8 (API 26) and newer, with the Kotlin API and the Java API.</description>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <ibid.test.jvms>1</ibid.test.jvms>
  </properties>

  <!-- src/main/module.json repeats those that an app gets. It excludes Jackson's BOM, by which Gradle would pick another, untested module for records. -->
  <dependencies>
    <dependency><groupId>io.ibid</groupId><artifactId>ibid-kotlin-sdk</artifactId><version>${project.version}</version></dependency>
    <dependency>
      <groupId>org.jetbrains.kotlinx</groupId><artifactId>kotlinx-coroutines-android</artifactId><version>${coroutines}</version>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.module</groupId><artifactId>jackson-module-android-record</artifactId><version>${jackson.android-record}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- TLS 1.3 below API 29. -->
    <dependency>
      <groupId>org.conscrypt</groupId><artifactId>conscrypt-android</artifactId><version>${conscrypt.android}</version>
      <type>aar</type><scope>runtime</scope>
    </dependency>
    <dependency><groupId>org.robolectric</groupId><artifactId>android-all</artifactId><version>${android.oldest}</version><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <sourceDirectory>src/main/kotlin</sourceDirectory>
    <testSourceDirectory>src/test/kotlin</testSourceDirectory>
    <plugins>
      <plugin>
        <groupId>org.jetbrains.kotlin</groupId>
        <artifactId>kotlin-maven-plugin</artifactId>
        <version>${kotlin}</version>
        <configuration>
          <jvmTarget>${maven.compiler.release}</jvmTarget>
          <args><arg>-Werror</arg><arg>-Xsuppress-version-warnings</arg></args>
        </configuration>
        <executions>
          <execution><id>compile</id><goals><goal>compile</goal></goals></execution>
          <execution>
            <id>test-compile</id>
            <goals><goal>test-compile</goal></goals>
            <!-- For the tests' desugared record. R8 fails to write a class file whose kept method has parameter names. -->
            <configuration><javaParameters>true</javaParameters></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>classpath</id>
            <phase>prepare-package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Fails if these classes, or any that an app gets with them, use what API 26 lacks. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <dependencies>
          <dependency><groupId>io.ibid</groupId><artifactId>ibid-backport</artifactId><version>${project.version}</version></dependency>
        </dependencies>
        <executions>
          <execution>
            <id>api-26</id>
            <phase>package</phase>
            <goals><goal>java</goal></goals>
            <configuration>
              <mainClass>io.ibid.backport.AndroidGate</mainClass>
              <includePluginDependencies>true</includePluginDependencies>
              <includeProjectDependencies>false</includeProjectDependencies>
              <arguments>
                <argument>${project.basedir}/above-api-26.txt</argument>
                <argument>${project.build.outputDirectory}</argument>
                <argument>${project.build.directory}/classpath</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>aar</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <property name="base" value="${project.build.directory}/${project.build.finalName}"/>
                <delete file="${base}.aar"/>
                <touch file="${project.build.directory}/R.txt"/>
                <zip destfile="${base}.aar">
                  <fileset dir="src/main" includes="AndroidManifest.xml baseline-prof.txt proguard.txt"/>
                  <zipfileset file="${base}.jar" fullpath="classes.jar"/>
                  <fileset file="${project.build.directory}/R.txt"/>
                </zip>
                <copy file="src/main/module.json" tofile="${base}.module" overwrite="true"><filterchain><expandproperties/></filterchain></copy>
                <attachartifact file="${base}.aar" type="aar"/>
                <attachartifact file="${base}.module" type="module"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Robolectric takes 500 MB, which Maven would fetch even for a build that skips the tests. -->
      <id>robolectric</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <properties>
        <sdks>${settings.localRepository}/org/robolectric/android-all-instrumented</sdks>
        <sdk.oldest>${android.oldest}-${robolectric.instrumentation}</sdk.oldest>
        <sdk.newest>${android.newest}-${robolectric.instrumentation}</sdk.newest>
        <unpacked>${project.build.directory}/robolectric</unpacked>
      </properties>
      <!-- Robolectric needs two libraries of AndroidX. -->
      <repositories>
        <repository><id>central</id><url>https://repo.maven.apache.org/maven2</url></repository>
        <repository><id>google</id><url>https://maven.google.com</url></repository>
      </repositories>
      <dependencies>
        <dependency><groupId>org.robolectric</groupId><artifactId>robolectric</artifactId><version>${robolectric}</version><scope>test</scope></dependency>
        <dependency><groupId>org.robolectric</groupId><artifactId>android-all-instrumented</artifactId><version>${sdk.newest}</version><scope>test</scope></dependency>
        <dependency><groupId>org.junit.vintage</groupId><artifactId>junit-vintage-engine</artifactId><version>${junit}</version><scope>test</scope></dependency>
        <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-reflect</artifactId><version>${kotlin.library}</version><scope>test</scope></dependency>
        <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy-agent</artifactId><scope>test</scope></dependency>
        <dependency>
          <groupId>io.ibid</groupId><artifactId>ibid-testbed</artifactId><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>oldest-android</id>
                <phase>generate-test-resources</phase>
                <goals><goal>get</goal></goals>
                <configuration><artifact>org.robolectric:android-all-instrumented:${sdk.oldest}</artifact></configuration>
              </execution>
            </executions>
          </plugin>
          <!-- Maven puts no AAR on a class path. The properties keep Robolectric from downloading by itself. -->
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>robolectric</id>
                <phase>generate-test-resources</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <unzip src="${androidx.test:monitor:aar}" dest="${unpacked}/monitor"/>
                    <unzip src="${androidx.test.espresso:espresso-idling-resource:aar}" dest="${unpacked}/idling"/>
                    <propertyfile file="${unpacked}/sdks.properties" jdkproperties="true">
                      <entry key="org.robolectric:android-all-instrumented:${sdk.oldest}" value="${sdks}/${sdk.oldest}/android-all-instrumented-${sdk.oldest}.jar"/>
                      <entry key="org.robolectric:android-all-instrumented:${sdk.newest}" value="${sdks}/${sdk.newest}/android-all-instrumented-${sdk.newest}.jar"/>
                    </propertyfile>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <argLine>-Xmx${ibid.test.heap} -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+EnableDynamicAgentLoading --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow --add-opens=java.base/java.io=ALL-UNNAMED --add-opens=java.base/java.net=ALL-UNNAMED --add-opens=java.base/jdk.internal.access=ALL-UNNAMED</argLine>
              <additionalClasspathElements>
                <element>${unpacked}/monitor/classes.jar</element>
                <element>${unpacked}/idling/classes.jar</element>
              </additionalClasspathElements>
              <systemPropertyVariables>
                <robolectric-deps.properties>${unpacked}/sdks.properties</robolectric-deps.properties>
                <robolectric.graphicsMode>LEGACY</robolectric.graphicsMode>
                <robolectric.sqliteMode>LEGACY</robolectric.sqliteMode>
                <ibid.virtualThreads>false</ibid.virtualThreads>
                <ibid.lan.interfaces>loopback</ibid.lan.interfaces>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Javadoc cannot read Kotlin, and Maven Central requires a jar with that classifier. It holds the manual's page. -->
      <id>libraries</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>manual</id>
                <goals><goal>jar</goal></goals>
                <configuration>
                  <classifier>javadoc</classifier>
                  <classesDirectory>${maven.multiModuleProjectDirectory}/docs/guide</classesDirectory>
                  <includes><include>android.md</include></includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
