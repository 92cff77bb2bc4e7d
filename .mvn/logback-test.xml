<!-- What tests log: warnings and errors, so that the output of a test run can be read. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} - %msg%n</pattern></encoder>
  </appender>
  <!-- Kafka's clients warn of every attempt to connect. -->
  <logger name="org.apache.kafka" level="${kafka.log:-OFF}"/>
  <!-- dbus-java logs a stack trace when its bus ends. -->
  <logger name="org.freedesktop.dbus" level="OFF"/>
  <root level="${ibid.log:-WARN}"><appender-ref ref="stderr"/></root>
</configuration>
