<configuration>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <logger name="io.ibid.bluez" level="DEBUG"/>
  <logger name="io.ibid.peer.radio" level="DEBUG"/>
  <logger name="org.freedesktop.dbus" level="WARN"/>
  <root level="INFO"><appender-ref ref="stdout"/></root>
</configuration>
