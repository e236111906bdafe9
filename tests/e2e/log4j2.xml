<!-- What a broker says into broker.log: without a configuration log4j prints errors only, too little to tell why a start failed. -->
<Configuration status="ERROR">
  <Appenders>
    <Console name="out" target="SYSTEM_OUT"><PatternLayout pattern="%d{HH:mm:ss.SSS} %-5p %c{1} %m %ex{short.message}%n"/></Console>
  </Appenders>
  <Loggers>
    <Root level="WARN"><AppenderRef ref="out"/></Root>
    <Logger name="org.apache.pulsar.PulsarStandalone" level="INFO"/>
  </Loggers>
</Configuration>
