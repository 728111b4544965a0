<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.ringfence</groupId>
        <artifactId>ringfence-benchmarks</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>ringfence-benchmarks-sharding</artifactId>
    <name>Ringfence: benchmarks: Cluster Sharding</name>

    <properties>
        <!-- The last one on Maven Central. -->
        <akka-projection.version>1.4.0</akka-projection.version>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.ringfence</groupId>
            <artifactId>ringfence-benchmarks-harness</artifactId>
            <version>${project.version}</version>
        </dependency>
        <!-- For the same PostgreSQL, driver and journal plugin that Ringfence uses. -->
        <dependency>
            <groupId>io.ringfence</groupId>
            <artifactId>ringfence-persistence</artifactId>
        </dependency>
        <dependency>
            <groupId>com.typesafe.akka</groupId>
            <artifactId>akka-cluster-sharding-typed_2.13</artifactId>
            <version>${akka.version}</version>
        </dependency>
        <dependency>
            <groupId>com.typesafe.akka</groupId>
            <artifactId>akka-serialization-jackson_2.13</artifactId>
            <version>${akka.version}</version>
        </dependency>
        <dependency>
            <groupId>com.lightbend.akka</groupId>
            <artifactId>akka-projection-eventsourced_2.13</artifactId>
            <version>${akka-projection.version}</version>
        </dependency>
        <dependency>
            <groupId>com.lightbend.akka</groupId>
            <artifactId>akka-projection-jdbc_2.13</artifactId>
            <version>${akka-projection.version}</version>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-simple</artifactId>
            <version>${slf4j.version}</version>
        </dependency>
    </dependencies>
</project>
