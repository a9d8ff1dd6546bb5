<?xml version="1.0" encoding="UTF-8"?>
<!--
  The log of tests and of the members in their JVM, as sampo.cli.process.Logging configures that of the program.
-->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>

  <!-- The members of simulation.Life would log each of their thousands of disasters. -->
  <turboFilter class="ch.qos.logback.classic.turbo.MDCFilter">
    <MDCKey>quiet</MDCKey>
    <Value>true</Value>
    <OnMatch>DENY</OnMatch>
  </turboFilter>

  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{24} - %.-10000msg%n</pattern>
    </encoder>
  </appender>

  <root level="WARN">
    <appender-ref ref="STDERR"/>
  </root>
  <!-- This logger would report every failed connection to a peer that is down. -->
  <logger name="org.apache.pekko.stream.Materializer" level="ERROR"/>
  <logger name="sampo" level="${SAMPO_LOG:-INFO}"/>
  <logger name="actors" level="${SAMPO_LOG:-INFO}"/>
</configuration>
