<!-- Of the application only: under no name that logback finds by itself, for the jar is a library too. -->
<configuration>
    <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
        <filter class="io.ringfence.app.internal.node.JoinAttemptFilter"/>
        <encoder>
            <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %msg%n</pattern>
        </encoder>
    </appender>
    <logger name="akka" level="WARN"/>
    <!-- Who joins, comes up and leaves, with -Dringfence.log.membership=INFO. -->
    <logger name="akka.cluster.Cluster" level="${ringfence.log.membership:-WARN}"/>
    <!-- It tells of every connection to a node that is away. -->
    <logger name="akka.stream.Materializer" level="ERROR"/>
    <!-- It tells of every try to reach a contact point that is away. -->
    <logger name="akka.management.cluster.bootstrap.internal" level="OFF"/>
    <!-- That a port is in use, we say ourselves, in one line. -->
    <logger name="akka.io.TcpListener" level="OFF"/>
    <logger name="slick" level="WARN"/>
    <logger name="com.zaxxer" level="WARN"/>
    <root level="INFO">
        <appender-ref ref="stdout"/>
    </root>
</configuration>
