<!-- Shows Balsa's warnings, such as that a subscriber waits for the cluster. -->
<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>

  <logger name="io.balsa.pekko" level="WARN"/>

  <root level="ERROR">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
