<!-- Tests print only warnings and errors. A failure also shows the last lines of the level INFO. -->
<configuration>
  <appender name="text" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>WARN</level>
    </filter>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{24} %msg%n</pattern>
    </encoder>
  </appender>
  <appender name="last" class="io.skep.testbed.Diagnostics$Appender"/>
  <logger name="io.skep" level="INFO">
    <appender-ref ref="last"/>
  </logger>
  <!-- Managers check connections with requests for a Raft group that does not exist. Each of them
       would log a warning with a stack trace. -->
  <logger name="org.apache.ratis.grpc.server.GrpcServerProtocolService" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="text"/>
  </root>
</configuration>
