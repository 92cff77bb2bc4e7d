<!-- Warnings and errors go to stderr, in one line each; -Dibid.log=INFO or DEBUG (in IBID_JAVA_OPTIONS) shows more. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <!-- A message may quote stored text, whose control characters must not reach the terminal. -->
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %replace(%msg%n%ex{short}){'\r(?!\n)|[\x00-\x08\x0B\x0C\x0E-\x1F\x7F-\x9F]', '?'}%nopex</pattern></encoder>
  </appender>
  <root level="${ibid.log:-WARN}"><appender-ref ref="stderr"/></root>
</configuration>
