<configuration>
  <appender name="file" class="ch.qos.logback.core.FileAppender">
    <file>${benchmark.logs:-target}/clients.log</file>
    <encoder><pattern>%d %level %logger{0} %msg%n</pattern></encoder>
  </appender>
  <root level="WARN"><appender-ref ref="file"/></root>
</configuration>
