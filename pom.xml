<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd" child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.ibid</groupId>
  <artifactId>ibid</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>
  <name>Ibid</name>
  <description>An offline-first document database that syncs peer to peer and with a server</description>
  <url>${ibid.url}</url>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0.txt</url></license>
  </licenses>
  <developers>
    <developer><name>The Ibid authors</name><url>${ibid.url}</url></developer>
  </developers>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false" child.scm.developerConnection.inherit.append.path="false">
    <url>${ibid.url}</url>
    <connection>scm:git:${ibid.url}.git</connection>
    <developerConnection>scm:git:${ibid.url}.git</developerConnection>
  </scm>

  <modules>
    <module>dev/testkit</module>
    <module>dev/backport</module>
    <module>engine/core</module>
    <module>engine/runtime</module>
    <module>engine/calls</module>
    <module>hosts/jvm</module>
    <module>sdks/java</module>
    <module>sdks/java-rocksdb</module>
    <module>dev/simulation</module>
    <module>server/http</module>
    <module>dev/testbed</module>
    <module>hosts/bluez</module>
    <module>server/cluster</module>
    <module>server/transfer</module>
    <module>server/postgres</module>
    <module>dev/bench</module>
    <module>cli</module>
  </modules>

  <properties>
    <!-- The build needs JDK 25. docs/internals/decisions/portability.md says why the classes are older. -->
    <maven.compiler.release>21</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- The address of the public repository. Ibid has none yet, and the profile `central` refuses to publish without one. -->
    <ibid.url/>

    <android.oldest>8.0.0_r4-robolectric-r1</android.oldest>
    <android.newest>17-robolectric-16653203</android.newest>
    <animal-sniffer>1.29.1</animal-sniffer>
    <archunit>1.5.1</archunit>
    <asm>9.11.1</asm>
    <assertj>3.27.7</assertj>
    <awaitility>4.4.1</awaitility>
    <aws-client>0.1.24</aws-client>
    <aws-sdk>2.61.10</aws-sdk>
    <axe>4.14.1</axe>
    <bouncycastle>1.87</bouncycastle>
    <conscrypt>2.10.0</conscrypt>
    <conscrypt.android>2.7.0</conscrypt.android>
    <mock-oauth2>6.0.2</mock-oauth2>
    <networknt>2.0.8</networknt> <!-- 3 takes the nodes of Jackson 3, and Ibid uses Jackson 2. -->
    <nimbus>10.11.2</nimbus>
    <android-json>0.0.20131108.vaadin1</android-json>
    <bytebuddy>1.18.18</bytebuddy>
    <dbus-java>5.2.2</dbus-java>
    <errorprone>2.49.0</errorprone> <!-- 2.54 rejects the lookahead in ibid.unchecked, and widens ReferenceEquality and MixedMutabilityReturnType. -->
    <fastcsv>4.4.1</fastcsv>
    <snakeyaml>3.2</snakeyaml>
    <micrometer>1.18.1</micrometer>
    <mime4j>0.8.16</mime4j>
    <prometheus>1.10.0</prometheus>
    <gson>2.15.0</gson>
    <tomcat>11.0.30</tomcat>
    <gummy-bears>0.15.0</gummy-bears>
    <helidon>4.5.0</helidon> <!-- 4.5.4 has fixes in its HTTP stack. Take it once helidon-webserver and its WebSocket module resolve. -->
    <httpcore>4.4.16</httpcore>
    <httpmime>4.5.14</httpmime>
    <jackson>2.23.1</jackson>
    <jackson3>3.3.1</jackson3>
    <jackson.android-record>2.22.1</jackson.android-record>
    <jackson.annotations>2.23</jackson.annotations>
    <jakarta.annotation>3.0.0</jakarta.annotation>
    <jazzer>0.30.0</jazzer>
    <jetbrains.annotations>26.1.0</jetbrains.annotations>
    <jline>4.7.1</jline>
    <jmh>1.37</jmh>
    <jmdns>3.6.6</jmdns>
    <jna>5.19.1</jna>
    <jspecify>1.0.1</jspecify>
    <junit>6.1.3</junit>
    <kafka>4.4.0</kafka>
    <kotlin>2.4.21</kotlin> <!-- 2.5 drops language version 2.1. The modules suppress the warning that 2.4 deprecates it. -->
    <!-- An app with Kotlin 2.0 reads the metadata of 2.1 at most. That limits our classes, the standard library and the two libraries below. -->
    <kotlin.compiler.languageVersion>2.1</kotlin.compiler.languageVersion>
    <kotlin.compiler.apiVersion>2.1</kotlin.compiler.apiVersion>
    <kotlin.library>2.1.21</kotlin.library>
    <coroutines>1.10.2</coroutines>
    <serialization>1.8.1</serialization>
    <ktlint>1.8.0</ktlint>
    <logback>1.6.10</logback>
    <lz4>1.17.1</lz4>
    <nullaway>0.14.4</nullaway>
    <openapi-generator>7.27.0</openapi-generator>
    <palantir>2.103.0</palantir>
    <pgjdbc>42.7.15</pgjdbc>
    <checker.qual>4.5.0</checker.qual>
    <commons-compress>1.28.0</commons-compress>
    <picocli>4.7.7</picocli>
    <re2j>1.9</re2j>
    <robolectric>4.18.1</robolectric>
    <robolectric.instrumentation>i7</robolectric.instrumentation>
    <rocksdb>11.14.0</rocksdb>
    <selenium>4.55.0</selenium>
    <tika>4.2.0</tika>
    <slf4j>2.0.20</slf4j>
    <snappy>1.1.10.13</snappy>
    <spotbugs>4.10.5</spotbugs>
    <spring-boot>4.2.1</spring-boot>
    <sqlite>3.55.0.0</sqlite>
    <typescript>6.0.3</typescript>

    <!-- Checked and fast builds keep their classes apart: javac is incremental, and classes that a fast build has
         compiled would never be seen by Error Prone again. -->
    <ibid.target>target</ibid.target>
    <!-- ./ibid new sets none, because Maven would download the plugin even to skip it. -->
    <ibid.javadoc.phase>package</ibid.javadoc.phase>
    <!-- -Dibid.warnings=-Xdoclint:none lists the warnings of all modules in one run instead of stopping at the first. -->
    <ibid.warnings>-Werror</ibid.warnings>
    <!-- The sources that Error Prone skips. ./ibid test names those that have passed it, and those that the run leaves out. -->
    <ibid.unchecked>.*/target/.*</ibid.unchecked>
    <ibid.tags.excluded>long</ibid.tags.excluded>
    <!-- Two JVMs share the test classes of a module: much of their time is waiting. Tests that hold answers to milliseconds are tagged `alone`. -->
    <ibid.test.jvms>2</ibid.test.jvms>
    <!-- A JVM of the tests lives for a minute or two and meets new code all the time: up to half of its time went into the second compiler.
         Maven itself, and javac in it, does without for the same reason: see .mvn/jvm.config. The first compiler alone would get a small code cache,
         and the JVM collects the whole heap whenever a part of that cache has filled. -->
    <ibid.test.compilers>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</ibid.test.compilers>
    <ibid.test.heap>1g</ibid.test.heap>
    <ibid.test.timeout>15 m</ibid.test.timeout>
    <!-- Kotlin's modules share one warm compiler, which ends with the build. Inside Maven, every compilation would load the compiler anew. -->
    <kotlin.compiler.daemon.jvmArgs>XX:TieredStopAtLevel=1,Xmx1g</kotlin.compiler.daemon.jvmArgs>
    <kotlin.compiler.daemon.shutdownDelayMs>0</kotlin.compiler.daemon.shutdownDelayMs>
    <!-- Matters of taste in which this code has another one: Value.Float is a value of our data model, and so on. The last one crashes on an empty text. -->
    <errorprone.off>-Xep:JavaLangClash:OFF -Xep:MissingSummary:OFF -Xep:StringSplitter:OFF -Xep:EffectivelyPrivate:OFF -Xep:InlineMeSuggester:OFF -Xep:EnumOrdinal:OFF -Xep:OperatorPrecedence:OFF -Xep:DoNotCallSuggester:OFF -Xep:NonApiType:OFF -Xep:ArrayRecordComponent:OFF -Xep:StringConcatToTextBlock:OFF</errorprone.off>
    <!-- The costliest of those that look for libraries and annotations which nobody here uses: an eighth of the compiler's time. -->
    <errorprone.absent>-Xep:TruthIncompatibleType:OFF -Xep:FutureTransformAsync:OFF -Xep:DirectInvocationOnMock:OFF -Xep:MockNotUsedInProduction:OFF -Xep:RxReturnValueIgnored:OFF -Xep:JodaToSelf:OFF -Xep:JodaPlusMinusLong:OFF -Xep:PrivateSecurityContractProtoAccess:OFF -Xep:ProtoBuilderReturnValueIgnored:OFF -Xep:ProtoTruthMixedDescriptors:OFF -Xep:AutoValueSubclassLeaked:OFF -Xep:RedundantSetterCall:OFF -Xep:FloggerArgumentToString:OFF -Xep:UnnecessaryCopy:OFF -Xep:CheckNotNullMultipleTimes:OFF -Xep:ExpensiveLenientFormatString:OFF -Xep:LenientFormatStringValidation:OFF -Xep:TruthAssertExpected:OFF -Xep:IsLoggableTagLength:OFF -Xep:MislabeledAndroidString:OFF -Xep:WakelockReleasedDangerously:OFF -Xep:MisplacedScopeAnnotations:OFF -Xep:JUnit3TestNotRun:OFF -Xep:ASTHelpersSuggestions:OFF -Xep:MemoizeConstantVisitorStateLookups:OFF -Xep:MisformattedTestData:OFF -Xep:ForOverride:OFF -Xep:RestrictedApi:OFF -Xep:CompileTimeConstant:OFF -Xep:IncompatibleArgumentType:OFF -Xep:InlineMeInliner:OFF</errorprone.absent>
    <!-- Fields with these annotations are set by a framework before anybody reads them. -->
    <nullaway.injected>picocli.CommandLine.Spec,picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Mixin,picocli.CommandLine.ArgGroup</nullaway.injected>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-calls</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-jvm</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-native</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-lite</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-peer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-simulation</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-testbed</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-transfer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-postgres</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-bench</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ibid</groupId><artifactId>ibid-testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk-platform-logging</artifactId><version>${slf4j}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4}</version></dependency>
      <!-- Kafka's client would bring an older version. -->
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy}</version></dependency>
      <dependency><groupId>org.jmdns</groupId><artifactId>jmdns</artifactId><version>${jmdns}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka}</version></dependency>
      <dependency><groupId>com.github.davidmoten</groupId><artifactId>aws-lightweight-client-java</artifactId><version>${aws-client}</version></dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws-sdk}</version>
        <!-- The JDK's HTTP client is enough for one request an hour. -->
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws-sdk}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb}</version></dependency>
      <dependency><groupId>io.helidon.webserver</groupId><artifactId>helidon-webserver</artifactId><version>${helidon}</version></dependency>
      <dependency><groupId>io.helidon.webserver</groupId><artifactId>helidon-webserver-websocket</artifactId><version>${helidon}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson}</version></dependency>
      <!-- Jackson 2 and 3 share the annotations, and the OpenID Connect server of the tests needs these. -->
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>${jackson.annotations}</version></dependency>
      <dependency>
        <groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${pgjdbc}</version>
        <!-- Only annotations, which the driver does not need at run time. -->
        <exclusions><exclusion><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.apache.tika</groupId><artifactId>tika-encoding-detector-icu4j</artifactId><version>${tika}</version></dependency>
      <dependency><groupId>org.apache.tika</groupId><artifactId>tika-ml-junkdetect</artifactId><version>${tika}</version></dependency>
      <dependency>
        <groupId>org.apache.tika</groupId><artifactId>tika-core</artifactId><version>${tika}</version>
        <!-- The detection of encodings needs no Markdown. -->
        <exclusions>
          <exclusion><groupId>org.commonmark</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>${fastcsv}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml}</version></dependency>
      <dependency>
        <groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId><version>${micrometer}</version>
        <!-- /metrics is served as text, which needs no protobuf. -->
        <exclusions><exclusion><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-formats</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>${commons-compress}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId><version>${jline}</version></dependency>
      <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>${sqlite}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback}</version></dependency>
      <dependency><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId><version>${jetbrains.annotations}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify}</version></dependency>
      <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>${junit}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>${jazzer}</version></dependency>
      <!-- Byte Buddy's class files name its annotations, and the compiler warns when they are absent. -->
      <dependency><groupId>com.github.spotbugs</groupId><artifactId>spotbugs-annotations</artifactId><version>${spotbugs}</version></dependency>
      <dependency><groupId>org.apache.james</groupId><artifactId>apache-mime4j-core</artifactId><version>${mime4j}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle}</version></dependency>
      <dependency><groupId>org.conscrypt</groupId><artifactId>conscrypt-openjdk-uber</artifactId><version>${conscrypt}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus}</version></dependency>
      <dependency><groupId>no.nav.security</groupId><artifactId>mock-oauth2-server</artifactId><version>${mock-oauth2}</version></dependency>
      <dependency>
        <groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${networknt}</version>
        <exclusions><exclusion><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy</artifactId><version>${bytebuddy}</version></dependency>
      <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy-agent</artifactId><version>${bytebuddy}</version></dependency>
      <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>${selenium}</version></dependency>
      <dependency>
        <groupId>com.deque.html.axe-core</groupId><artifactId>selenium</artifactId><version>${axe}</version>
        <!-- The tests use only the script axe.min.js in this jar. -->
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>typescript</artifactId><version>${typescript}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/${ibid.target}</directory>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><artifactId>maven-gpg-plugin</artifactId><version>3.2.8</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin><artifactId>maven-source-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version></plugin>
        <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version></plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
          <executions>
            <!-- Replaces the lambdas of the finished jar with classes, in the modules that give this execution a phase. -->
            <execution>
              <id>lower</id>
              <goals><goal>java</goal></goals>
              <configuration>
                <mainClass>io.ibid.backport.JarLowering</mainClass>
                <includePluginDependencies>true</includePluginDependencies>
                <arguments><argument>${project.build.directory}/${project.build.finalName}.jar</argument></arguments>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <!-- Adds the module descriptor to the finished jar, so that the compiler and the tests stay on the class path. -->
        <plugin>
          <groupId>org.moditect</groupId>
          <artifactId>moditect-maven-plugin</artifactId>
          <version>1.3.0.Final</version>
          <executions>
            <execution>
              <id>module-descriptor</id>
              <phase>package</phase>
              <goals><goal>add-module-info</goal></goals>
              <configuration>
                <module><moduleInfoFile>${project.basedir}/src/main/module/module-info.java</moduleInfoFile></module>
                <jvmVersion>base</jvmVersion>
                <overwriteExistingFiles>true</overwriteExistingFiles>
                <!-- A jar that was up to date has its descriptor already. -->
                <failOnWarning>false</failOnWarning>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>tools</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[25,)</version><message>Ibid is built with JDK 25 or newer: set JAVA_HOME, or use ./ibid, which finds one.</message></requireJavaVersion>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>-Xlint:all,-try,-processing,-requires-automatic,-exports,-serial</arg>
            <arg>${ibid.warnings}</arg>
            <!-- Otherwise a fresh process generates classes for each concatenation that it meets (docs/internals/decisions/sync.md). -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive><manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <forkCount>${ibid.test.jvms}</forkCount>
          <reuseForks>true</reuseForks>
          <!-- The longest classes are those of processes and simulations; they come first, so that no JVM has to wait for the other one at the end. -->
          <runOrder>reversealphabetical</runOrder>
          <argLine>-Xmx${ibid.test.heap} -XX:+UseSerialGC -XX:MetaspaceSize=128m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Xlog:pagesize=off ${ibid.test.compilers} -XX:+EnableDynamicAgentLoading --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</argLine>
          <excludedGroups>${ibid.tags.excluded} | alone</excludedGroups>
          <trimStackTrace>false</trimStackTrace>
          <!-- Tests, and the processes that they start, multicast only where they ask for it: on loopback, or in their own namespaces. -->
          <environmentVariables>
            <IBID_LAN_INTERFACES>none</IBID_LAN_INTERFACES>
            <IBID_BLUETOOTH_ADAPTER>none</IBID_BLUETOOTH_ADAPTER>
            <!-- The servers that tests start keep their default token out of the user's home folder. -->
            <IBID_USER_DIR>${project.build.directory}/user</IBID_USER_DIR>
          </environmentVariables>
          <systemPropertyVariables>
            <logback.configurationFile>${maven.multiModuleProjectDirectory}/.mvn/logback-test.xml</logback.configurationFile>
          </systemPropertyVariables>
          <!-- A hanging test is a failed test with a name, not a build that never ends. The longest take two minutes, and more on a busy machine. -->
          <properties>
            <configurationParameters>
              junit.jupiter.execution.timeout.default = ${ibid.test.timeout}
              junit.jupiter.execution.timeout.mode = disabled_on_debug
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>checked</id>
      <activation><property><name>!fast</name></property></activation>
      <!-- They bring a formatter and Spring, which ./ibid shall not have to fetch when it builds itself. -->
      <modules><module>.mvn/javac</module><module>.mvn/format</module><module>sdks/kotlin</module><module>sdks/android</module><module>sdks/junit</module><module>sdks/spring</module><module>hosts/wasm</module><module>hosts/native</module><module>sdks/scenarios</module><module>examples</module><module>examples/android-tests</module><module>dev/distribution</module><module>dev/acceptance</module><module>dev/suite</module></modules>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway}</version></path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xplugin:ErrorProne -XepExcludedPaths:${ibid.unchecked} ${errorprone.off} ${errorprone.absent} -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:ExcludedFieldAnnotations=${nullaway.injected}</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <!-- A null that a test does not expect fails that test; there is nothing to prove before. -->
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xplugin:ErrorProne -XepExcludedPaths:${ibid.unchecked} -Xep:NullAway:OFF ${errorprone.off} ${errorprone.absent}</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Keeps Error Prone loaded from one module to the next. -->
      <id>warm-javac</id>
      <activation><property><name>!fast</name></property><file><exists>${basedir}/src</exists></file></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration><compilerId>warm-javac</compilerId></configuration>
            <dependencies>
              <dependency><groupId>io.ibid</groupId><artifactId>ibid-javac</artifactId><version>${project.version}</version></dependency>
            </dependencies>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- ./ibid test leaves this stamp only in the modules that are up to date. Maven must still visit them, to find their jars. -->
      <id>up-to-date</id>
      <activation><property><name>ibid.stamped</name><value>target</value></property><file><exists>${basedir}/target/built.stamp</exists></file></activation>
      <properties>
        <maven.resources.skip>true</maven.resources.skip>
        <maven.main.skip>true</maven.main.skip>
        <maven.test.skip>true</maven.test.skip>
        <maven.antrun.skip>true</maven.antrun.skip>
        <mdep.skip>true</mdep.skip>
        <exec.skip>true</exec.skip>
        <moditect.skip>true</moditect.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.jetbrains.kotlin</groupId>
              <artifactId>kotlin-maven-plugin</artifactId>
              <executions><execution><id>compile</id><phase>none</phase></execution></executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Puts the licence into each jar. A module without main sources makes no jar. -->
      <id>license</id>
      <activation><file><exists>${basedir}/src/main</exists></file></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <version>3.9.1</version>
            <executions>
              <execution>
                <id>license</id>
                <goals><goal>add-resource</goal></goals>
                <configuration>
                  <resources>
                    <resource>
                      <directory>${maven.multiModuleProjectDirectory}</directory>
                      <includes><include>LICENSE</include></includes>
                      <targetPath>META-INF</targetPath>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- mvn -Dfast: no Error Prone, no formatter, classes in target/fast. -->
      <id>fast</id>
      <activation><property><name>fast</name></property></activation>
      <properties>
        <ibid.target>target/fast</ibid.target>
      </properties>
    </profile>
    <profile>
      <!-- ./ibid package -->
      <id>archive</id>
      <modules><module>dev/distribution</module></modules>
    </profile>
    <profile>
      <!-- ./ibid install -->
      <id>libraries</id>
      <modules><module>sdks/kotlin</module><module>sdks/android</module><module>sdks/junit</module><module>sdks/spring</module><module>sdks/java-rocksdb/platforms</module><module>sdks/bom</module></modules>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution><id>sources</id><goals><goal>jar-no-fork</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <!-- The compiler has checked the comments of the API. -->
              <doclint>none</doclint>
              <legacyMode>true</legacyMode>
              <detectOfflineLinks>false</detectOfflineLinks>
              <excludePackageNames>io.ibid.peer:io.ibid.peer.*</excludePackageNames>
              <quiet>true</quiet>
              <use>false</use>
              <additionalJOptions><option>-J-XX:TieredStopAtLevel=1</option><option>-J-XX:+UseSerialGC</option></additionalJOptions>
            </configuration>
            <executions>
              <execution><id>javadoc</id><phase>${ibid.javadoc.phase}</phase><goals><goal>jar</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Signs the libraries and uploads them to Maven Central; see CONTRIBUTING.md. -->
      <id>central</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>address</id>
                <goals><goal>enforce</goal></goals>
                <configuration>
                  <rules>
                    <requireProperty>
                      <property>ibid.url</property>
                      <regex>https://.+</regex>
                      <message>Maven Central requires the address of the project: set ibid.url in pom.xml.</message>
                      <regexMessage>Maven Central requires the address of the project: set ibid.url in pom.xml.</regexMessage>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-gpg-plugin</artifactId>
            <executions>
              <execution><id>sign</id><goals><goal>sign</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.sonatype.central</groupId>
            <artifactId>central-publishing-maven-plugin</artifactId>
            <version>0.12.0</version>
            <extensions>true</extensions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>long</id>
      <activation><property><name>ibid.long</name></property></activation>
      <!-- A project of its own, as users have them. -->
      <modules><module>examples/service</module></modules>
      <properties>
        <ibid.tags.excluded>never</ibid.tags.excluded>
        <ibid.test.compilers>-XX:+TieredCompilation</ibid.test.compilers>
        <!-- Fifty busy databases in one JVM hold 650 MB. -->
        <ibid.test.heap>3g</ibid.test.heap>
        <!-- Ten thousand simulation runs are one test. -->
        <ibid.test.timeout>90 m</ibid.test.timeout>
      </properties>
    </profile>
    <profile>
      <id>quick</id>
      <activation><property><name>ibid.quick</name></property></activation>
      <properties>
        <ibid.tags.excluded>long | slow</ibid.tags.excluded>
      </properties>
    </profile>
    <profile>
      <!-- ./ibid package builds the Wasm of the npm package with this. -->
      <id>npm</id>
      <modules><module>hosts/wasm</module></modules>
    </profile>
    <profile>
      <!-- ./ibid package, for the native library and its SDKs -->
      <id>native</id>
      <modules><module>hosts/native</module></modules>
    </profile>
    <profile>
      <!-- A release's software bill of materials, for all modules of the build that users get. -->
      <id>sbom</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <inherited>false</inherited>
            <configuration>
              <outputName>ibid-${project.version}.cdx</outputName>
              <outputFormat>json</outputFormat>
              <schemaVersion>1.6</schemaVersion>
              <projectType>application</projectType>
              <includeProvidedScope>false</includeProvidedScope>
              <excludeArtifactId>ibid-testkit,ibid-backport</excludeArtifactId>
              <!-- The command line and the native library are released, though not in the Maven repository. -->
              <skipNotDeployed>false</skipNotDeployed>
              <skipAttach>true</skipAttach>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
