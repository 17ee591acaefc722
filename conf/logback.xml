<!--
  The log of a node: one line per event on standard error, followed by the stack trace of its exception, if any. Every
  line, including Pekko's, has the group and the id of the node, which the node's launcher puts into balsa.node.
-->
<configuration>
  <appender name="LINES" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{HH:mm:ss.SSS} %-5level %property{balsa.node} %logger{0}: %msg%n%ex</pattern>
    </encoder>
  </appender>

  <!--
    For lines that other programs can cause without limit, at the port for nodes or that for HTTP: one of each kind per
    minute. An exception is named on the same line, without its stack trace.
  -->
  <appender name="LIMITED" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="io.balsa.launcher.OneInAMinute"/>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{HH:mm:ss.SSS} %-5level %property{balsa.node} %logger{0}: %msg%replace(%ex{0}){'(?:Caused by:)?\s*(.+)\R',': $1'}%n%nopex</pattern>
    </encoder>
  </appender>
  <appender name="RATE_LIMITED" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="io.balsa.launcher.OneInAMinute"/>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{HH:mm:ss.SSS} %-5level %property{balsa.node} Port: a message arrived that is not for this node, or that no node has sent; let only nodes and clients reach this port, by the address in raft.peers \(%replace(%msg){'[\r\n]+',' '}\)%n%nopex</pattern>
    </encoder>
  </appender>

  <logger name="io.balsa" level="INFO"/>
  <!-- Pekko's line about a failure that ends the process. The node logs that itself, with the next step. -->
  <logger name="io.balsa.supervision" level="OFF"/>
  <!-- The warm-up of a node after its start, which concerns no operator. -->
  <logger name="io.balsa.rehearsal" level="OFF"/>

  <logger name="org.apache.pekko" level="WARN" additivity="false">
    <appender-ref ref="LIMITED"/>
  </logger>
  <!-- These report each lost connection several times. The node itself reports once that a peer is silent, or back. -->
  <logger name="org.apache.pekko.stream.Materializer" level="ERROR"/>
  <logger name="org.apache.pekko.remote.artery.Association" level="ERROR"/>
  <!-- These log a line for each frame that they cannot read. -->
  <logger name="org.apache.pekko.remote.artery.Decoder" level="WARN" additivity="false">
    <appender-ref ref="RATE_LIMITED"/>
  </logger>
  <logger name="org.apache.pekko.remote.artery.compress" level="WARN" additivity="false">
    <appender-ref ref="RATE_LIMITED"/>
  </logger>
  <logger name="org.apache.pekko.remote.artery.Deserializer" level="WARN" additivity="false">
    <appender-ref ref="RATE_LIMITED"/>
  </logger>
  <!-- This logs a line for each message to an actor that does not exist. -->
  <logger name="org.apache.pekko.remote.artery.MessageDispatcher" level="WARN" additivity="false">
    <appender-ref ref="RATE_LIMITED"/>
  </logger>
  <!-- This logs a line for each connection that was opened to another address than the node's own. -->
  <logger name="org.apache.pekko.remote.artery.InboundHandshake" level="WARN" additivity="false">
    <appender-ref ref="RATE_LIMITED"/>
  </logger>
  <!-- This advises to use Pekko Cluster. -->
  <logger name="org.apache.pekko.remote.RemoteActorRefProvider" level="ERROR"/>

  <root level="WARN">
    <appender-ref ref="LINES"/>
  </root>
</configuration>
