<!-- Tests make nodes fail, so their logs are full of errors: -Dtest.log=INFO shows them. -->
<configuration>
    <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
        <encoder>
            <pattern>%d{HH:mm:ss.SSS} %-5level %X{akkaAddress} %logger{0} - %msg%n%ex{short}</pattern>
        </encoder>
    </appender>
    <root level="${test.log:-OFF}">
        <appender-ref ref="out"/>
    </root>
</configuration>
