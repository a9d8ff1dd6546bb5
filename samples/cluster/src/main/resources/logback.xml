<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %level %logger [%X{sourceActorSystem}] %msg%n</pattern>
    </encoder>
  </appender>
  <root level="WARN">
    <appender-ref ref="STDERR"/>
  </root>
  <logger name="org.apache.pekko.cluster.Cluster" level="INFO"/>
  <logger name="sample" level="INFO"/>
  <logger name="sampo" level="INFO"/>
</configuration>
