<!-- Log warnings too. The default level, ERROR, rarely explains a failed startup. -->
<Configuration status="ERROR">
  <Appenders>
    <Console name="out" target="SYSTEM_OUT"><PatternLayout pattern="%d{HH:mm:ss.SSS} %-5p %c{1} %m %ex{short.message}%n"/></Console>
  </Appenders>
  <Loggers>
    <Root level="WARN"><AppenderRef ref="out"/></Root>
    <Logger name="org.apache.pulsar.PulsarStandalone" level="INFO"/>
  </Loggers>
</Configuration>
