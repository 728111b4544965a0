<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.ringfence</groupId>
        <artifactId>ringfence-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>ringfence-node</artifactId>
    <name>Ringfence: node</name>
    <description>The actors, and the Akka extension.</description>

    <dependencies>
        <dependency>
            <groupId>io.ringfence</groupId>
            <artifactId>ringfence-persistence</artifactId>
        </dependency>
        <dependency>
            <groupId>com.typesafe.akka</groupId>
            <artifactId>akka-cluster-typed_${scala.binary.version}</artifactId>
            <exclusions>
                <!-- For distributed data kept on disk, of which Ringfence has none; it brings native code. -->
                <exclusion>
                    <groupId>org.lmdbjava</groupId>
                    <artifactId>lmdbjava</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>com.typesafe.akka</groupId>
            <artifactId>akka-stream-typed_${scala.binary.version}</artifactId>
        </dependency>
        <dependency>
            <groupId>com.typesafe.akka</groupId>
            <artifactId>akka-slf4j_${scala.binary.version}</artifactId>
        </dependency>
        <dependency>
            <!-- Otherwise a project without our BOM resolves Akka's older version. -->
            <groupId>org.scala-lang</groupId>
            <artifactId>scala-library</artifactId>
        </dependency>
        <dependency>
            <!-- For JsonCodec, by which most state machines read and write their records. -->
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
        </dependency>
        <dependency>
            <groupId>com.google.protobuf</groupId>
            <artifactId>protobuf-java</artifactId>
        </dependency>
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-core</artifactId>
        </dependency>

        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-registry-prometheus</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.typesafe.akka</groupId>
            <artifactId>akka-actor-testkit-typed_${scala.binary.version}</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <!-- A guest's cluster may use it for discovery. -->
            <groupId>com.lightbend.akka.management</groupId>
            <artifactId>akka-management-cluster-bootstrap_${scala.binary.version}</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.typesafe.akka</groupId>
            <artifactId>akka-cluster-sharding-typed_${scala.binary.version}</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.typesafe.akka</groupId>
            <artifactId>akka-persistence-testkit_${scala.binary.version}</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <!-- These tests often wait, and each JVM has to warm up. So their classes run concurrently in one JVM. -->
                    <!-- The classes that wait longest have an @Order, so that none of them waits alone at the end. -->
                    <properties>
                        <configurationParameters>
                            junit.jupiter.execution.parallel.enabled = true
                            junit.jupiter.testclass.order.default = org.junit.jupiter.api.ClassOrderer$OrderAnnotation
                            junit.jupiter.execution.parallel.mode.classes.default = concurrent
                            junit.jupiter.execution.parallel.config.strategy = fixed
                            junit.jupiter.execution.parallel.config.fixed.parallelism = 5
                            junit.jupiter.execution.parallel.config.fixed.max-pool-size = 5
                        </configurationParameters>
                    </properties>
                    <systemPropertyVariables>
                        <!-- A busy machine may take its time; the default is 3 s. -->
                        <akka.actor.testkit.typed.single-expect-default>60s</akka.actor.testkit.typed.single-expect-default>
                        <!-- The first actor systems of the JVM start slowly, and at the same time. -->
                        <akka.logger-startup-timeout>60s</akka.logger-startup-timeout>
                        <akka.remote.artery.bind.bind-timeout>60s</akka.remote.artery.bind.bind-timeout>
                    </systemPropertyVariables>
                </configuration>
            </plugin>
            <plugin>
                <groupId>io.github.ascopes</groupId>
                <artifactId>protobuf-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- src/main/protobuf/*.proto: the messages between nodes. -->
                        <id>formats</id>
                        <goals>
                            <goal>generate</goal>
                        </goals>
                        <configuration>
                            <!-- common.proto is in the api module. -->
                            <importPaths>
                                <importPath>${project.basedir}/../api/src/main/protobuf</importPath>
                            </importPaths>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive>
                        <manifest>
                            <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
                        </manifest>
                    </archive>
                </configuration>
                <executions>
                    <execution>
                        <!-- For the tests of other modules. -->
                        <id>memory-chunks</id>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                        <configuration>
                            <includes>
                                <include>io/ringfence/entities/Basket*.class</include>
                                <include>io/ringfence/entities/Crate*.class</include>
                                <include>io/ringfence/entities/Ledger*.class</include>
                                <include>io/ringfence/entities/Notes*.class</include>
                                <include>io/ringfence/entities/Shop*.class</include>
                                <include>io/ringfence/internal/Contexts.class</include>
                                <include>io/ringfence/internal/replica/entity/store/StoredReplica*.class</include>
                                <include>io/ringfence/internal/replica/table/Rows.class</include>
                                <include>io/ringfence/persistence/**</include>
                                <include>io/ringfence/ReadModel.class</include>
                                <include>io/ringfence/CapturedLog.class</include>
                                <include>io/ringfence/Disk*.class</include>
                                <include>io/ringfence/Eventually.class</include>
                                <include>io/ringfence/Ledger*.class</include>
                                <include>io/ringfence/Secret.class</include>
                                <include>io/ringfence/SmallDisk.class</include>
                                <include>io/ringfence/TestHosts.class</include>
                                <include>io/ringfence/TestMember.class</include>
                                <include>io/ringfence/TcpProxy*.class</include>
                                <include>io/ringfence/TestPorts.class</include>
                                <include>io/ringfence/TestSettings.class</include>
                            </includes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
