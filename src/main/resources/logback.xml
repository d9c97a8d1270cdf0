<!-- The daemon's log, which is written to standard error. SKEP_LOG_LEVEL sets the level of Skep's
     own loggers (default: INFO), and SKEP_LOG=json writes each line as a JSON object. To use
     another configuration, see config/logging.xml. -->
<configuration>
  <!-- Only one appender is used, so Logback would print its status messages to
       standard output. This listener suppresses them. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <variable name="level" value="${SKEP_LOG_LEVEL:-INFO}"/>
  <variable name="form" value="${SKEP_LOG:-text}"/>

  <appender name="text" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="io.skep.raft.ratis.ClosingServerFilter"/>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level %logger{24} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- For systemd's journal, which adds the time and reads the priority from the first characters. -->
  <appender name="journal" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="io.skep.raft.ratis.ClosingServerFilter"/>
    <encoder>
      <pattern>&lt;%replace(%replace(%replace(%replace(%level){'ERROR','3'}){'WARN','4'}){'INFO','6'}){'[A-Z]+','7'}&gt;%logger{24} %msg%n</pattern>
    </encoder>
  </appender>
  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="io.skep.raft.ratis.ClosingServerFilter"/>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withFormattedMessage>true</withFormattedMessage>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withContext>false</withContext>
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
    </encoder>
  </appender>

  <logger name="io.skep" level="${level}"/>
  <!-- At INFO, these log every routine step. Skep itself logs the important ones. -->
  <logger name="org.apache.pekko" level="WARN"/>
  <logger name="org.apache.ratis" level="WARN"/>
  <!-- Logs a warning with a stack trace for each failed attempt to reach a manager. io.skep.raft
       logs only the first one. -->
  <logger name="org.apache.ratis.grpc" level="ERROR"/>
  <!-- These warn about leader changes and unreachable nodes. Skep itself logs them in one line. -->
  <logger name="org.apache.pekko.cluster" level="ERROR"/>
  <logger name="org.apache.pekko.remote" level="ERROR"/>
  <logger name="org.apache.pekko.stream.Materializer" level="ERROR"/>
  <logger name="org.apache.ratis.server.RaftServer$Division" level="ERROR"/>
  <logger name="org.apache.ratis.server.impl.FollowerState" level="ERROR"/>
  <!-- On a new manager, Ratis writes the same file twice at the same time, and one write fails.
       This is harmless, because Skep keeps a copy of the file. -->
  <logger name="org.apache.ratis.server.storage.RaftStorage" level="OFF"/>
  <logger name="org.apache.ratis.util.FileUtils" level="ERROR"/>
  <!-- It prints a stack trace if a manager is demoted while it closes a connection. -->
  <logger name="org.apache.ratis.util.NettyUtils" level="ERROR"/>
  <!-- It warns of every gossip heartbeat whose interval is longer than the accepted pause. -->
  <logger name="org.apache.pekko.remote.PhiAccrualFailureDetector" level="ERROR"/>
  <!-- At DEBUG, it logs all that the engine and secret drivers send. -->
  <logger name="org.apache.hc" level="WARN"/>

  <root level="WARN">
    <appender-ref ref="${form}"/>
  </root>
</configuration>
