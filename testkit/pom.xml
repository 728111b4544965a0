<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.ringfence</groupId>
        <artifactId>ringfence-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>ringfence-testkit</artifactId>
    <name>Ringfence: testkit</name>
    <description>For tests of state machines: whether one may be replicated.</description>

    <properties>
        <simulator.sources>${project.build.directory}/generated-sources/simulator</simulator.sources>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.ringfence</groupId>
            <artifactId>ringfence-node</artifactId>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <!-- A check has one thread. -->
                    <forkCount>2</forkCount>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-resources-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- The simulator with which the rules are tested is part of this jar. -->
                        <id>simulator</id>
                        <phase>generate-sources</phase>
                        <goals>
                            <goal>copy-resources</goal>
                        </goals>
                        <configuration>
                            <outputDirectory>${simulator.sources}</outputDirectory>
                            <resources>
                                <resource>
                                    <directory>../protocol/src/test/java</directory>
                                    <includes>
                                        <include>io/ringfence/protocol/**</include>
                                    </includes>
                                    <excludes>
                                        <exclude>**/*Test.java</exclude>
                                        <exclude>**/*Scene.java</exclude>
                                        <exclude>**/Mutant*.java</exclude>
                                        <exclude>**/Replicas.java</exclude>
                                        <exclude>**/Samples.java</exclude>
                                        <exclude>**/Script*.java</exclude>
                                    </excludes>
                                </resource>
                            </resources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <version>3.6.1</version>
                <executions>
                    <execution>
                        <id>simulator</id>
                        <goals>
                            <goal>add-source</goal>
                        </goals>
                        <configuration>
                            <sources>
                                <source>${simulator.sources}</source>
                            </sources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
