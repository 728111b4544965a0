<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.ringfence</groupId>
        <artifactId>ringfence-benchmarks</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>ringfence-benchmarks-ringfence</artifactId>
    <name>Ringfence: benchmarks: Ringfence</name>

    <dependencies>
        <dependency>
            <groupId>io.ringfence</groupId>
            <artifactId>ringfence-benchmarks-harness</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.ringfence</groupId>
            <artifactId>ringfence-node</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.ringfence</groupId>
            <artifactId>ringfence-http</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.ringfence</groupId>
            <artifactId>ringfence-client</artifactId>
            <scope>provided</scope>
        </dependency>
    </dependencies>
</project>
