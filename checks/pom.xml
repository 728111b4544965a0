<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.ringfence</groupId>
        <artifactId>ringfence-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>ringfence-checks</artifactId>
    <name>Ringfence: checks</name>
    <description>Checks of the dependencies between packages, of the manual, and of released names.</description>

    <properties>
        <!-- This module has only tests, so there is no artifact to install or deploy. -->
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <profiles>
        <profile>
            <!-- A build without tests has no jars of them either. -->
            <id>tests</id>
            <activation>
                <property>
                    <name>!maven.test.skip</name>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>io.ringfence</groupId>
                    <artifactId>ringfence-app</artifactId>
                    <scope>test</scope>
                    <exclusions>
                        <exclusion>
                            <groupId>ch.qos.logback</groupId>
                            <artifactId>logback-classic</artifactId>
                        </exclusion>
                    </exclusions>
                </dependency>
                <dependency>
                    <groupId>io.ringfence</groupId>
                    <artifactId>ringfence-testkit</artifactId>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>io.ringfence</groupId>
                    <artifactId>ringfence-node</artifactId>
                    <version>${project.version}</version>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
