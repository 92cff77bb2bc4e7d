<!-- Warnings and errors go to stderr, in one line each; the option log-level, or -Dibid.log=INFO or DEBUG (in IBID_JAVA_OPTIONS) shows more. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <charset>UTF-8</charset>
      <layout class="io.ibid.cli.logging.TextLayout"/>
    </encoder>
  </appender>
  <!-- Kafka's clients warn of every attempt to connect. Ibid reports an outage once; the log level debug shows theirs. -->
  <logger name="org.apache.kafka" level="OFF"/>
  <!-- dbus-java logs every attempt to connect. Ibid reports a lost bus once. -->
  <logger name="org.freedesktop.dbus" level="OFF"/>
  <root level="${ibid.log:-WARN}"><appender-ref ref="stderr"/></root>
</configuration>
