<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.ringfence</groupId>
        <artifactId>ringfence-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>ringfence-protocol</artifactId>
    <name>Ringfence: protocol</name>
    <description>The rules of consensus, as deterministic functions. Applications compile against ringfence-api.</description>

    <properties>
        <skipTests>${side-lane.skip}</skipTests>
        <!-- A simulation has one thread. -->
        <tests.forks>2</tests.forks>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.ringfence</groupId>
            <artifactId>ringfence-api</artifactId>
        </dependency>
        <dependency>
            <groupId>org.pcollections</groupId>
            <artifactId>pcollections</artifactId>
        </dependency>
        <dependency>
            <!-- Copies of states are made by code that it generates; nothing of it is there at run time. -->
            <groupId>io.soabase.record-builder</groupId>
            <artifactId>record-builder-core</artifactId>
            <scope>provided</scope>
            <optional>true</optional>
        </dependency>

        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-nop</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <forkCount>${tests.forks}</forkCount>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-compile</id>
                        <configuration>
                            <proc combine.self="override"/>
                            <annotationProcessors>
                                <annotationProcessor>io.soabase.recordbuilder.processor.RecordBuilderProcessor</annotationProcessor>
                            </annotationProcessors>
                            <annotationProcessorPaths combine.children="append">
                                <path>
                                    <groupId>io.soabase.record-builder</groupId>
                                    <artifactId>record-builder-processor</artifactId>
                                    <version>${record-builder.version}</version>
                                </path>
                            </annotationProcessorPaths>
                            <compilerArgs combine.children="append">
                                <!-- Other annotations are for the compiler, or for the run time. -->
                                <arg>-Xlint:-processing</arg>
                            </compilerArgs>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- The simulator is not part of this jar. The testkit ships it. -->
                        <id>simulator</id>
                        <goals>
                            <goal>add-test-source</goal>
                        </goals>
                        <configuration>
                            <sources>
                                <source>src/simulator/java</source>
                            </sources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!--
                Many seeds run long enough for the optimizing compiler. The simulator has no hot spot, so that compiler has much to do: it
                inlines less than usual, and works in only one JVM.
            -->
            <id>ci</id>
            <activation>
                <property>
                    <name>seeds</name>
                </property>
            </activation>
            <properties>
                <tests.jvm>-XX:+UseSerialGC -Xmn256m -XX:MaxInlineLevel=6 -XX:FreqInlineSize=60 -XX:InlineSmallCode=600 -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</tests.jvm>
                <tests.forks>1</tests.forks>
            </properties>
        </profile>
        <profile>
            <!-- The exhaustive search runs long enough for all compilers. -->
            <id>before-release</id>
            <properties>
                <tests.jvm>-XX:+UseSerialGC</tests.jvm>
            </properties>
        </profile>
        <profile>
            <!-- This module has no API. Maven Central requires a Javadoc jar, so the jar has one page that says so. -->
            <id>release</id>
            <properties>
                <maven.javadoc.skip>true</maven.javadoc.skip>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-jar-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>javadoc</id>
                                <goals>
                                    <goal>jar</goal>
                                </goals>
                                <configuration>
                                    <classifier>javadoc</classifier>
                                    <classesDirectory>src/main/javadoc</classesDirectory>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
