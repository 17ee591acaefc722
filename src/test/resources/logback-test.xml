<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n</pattern>
    </encoder>
  </appender>

  <!-- LogCapturingExtension keeps what a test logs and prints it, through the delegate, only when the test fails. -->
  <appender name="CapturingAppender" class="org.apache.pekko.actor.testkit.typed.internal.CapturingAppender"/>
  <logger name="org.apache.pekko.actor.testkit.typed.internal.CapturingAppenderDelegate">
    <appender-ref ref="STDERR"/>
  </logger>

  <logger name="io.balsa.audit" level="INFO"/>

  <!-- It would warn that the test kit has another version than the rest of Pekko; see reference.conf. -->
  <logger name="org.apache.pekko.util.ManifestInfo" level="ERROR"/>

  <root level="WARN">
    <appender-ref ref="CapturingAppender"/>
  </root>
</configuration>
