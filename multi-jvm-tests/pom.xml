<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.ringfence</groupId>
        <artifactId>ringfence-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>ringfence-multi-jvm-tests</artifactId>
    <name>Ringfence: multi-JVM tests</name>
    <description>Clusters of real JVMs with real databases, under faults.</description>

    <properties>
        <!-- The tags of the multi-JVM tests to run, and to leave out. The default tests the main guarantees. -->
        <stories>promise</stories>
        <stories.excluded>soak</stories.excluded>
        <!-- Whether several classes run at a time, and how many. What they measure is then slower than on a machine of their own. -->
        <stories.parallel>false</stories.parallel>
        <stories.parallelism>2</stories.parallelism>
        <!-- Whether loads and polls slow down while a test waits: see Workers and Await. -->
        <loads.relaxed>false</loads.relaxed>
        <!-- This module has only tests, so there is no artifact to install or deploy. -->
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <dependencies>
        <!-- This dependency also orders this module after the jar. -->
        <dependency>
            <groupId>io.ringfence</groupId>
            <artifactId>ringfence-app</artifactId>
            <scope>test</scope>
            <exclusions>
                <!-- Nodes have their own logs, and these tests print their own reports. -->
                <exclusion>
                    <groupId>ch.qos.logback</groupId>
                    <artifactId>logback-classic</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <!-- Only so that it is built before the example that needs it. -->
            <groupId>io.ringfence</groupId>
            <artifactId>ringfence-spring-boot-starter</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.ringfence</groupId>
            <artifactId>ringfence-testkit</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.typesafe.akka</groupId>
            <artifactId>akka-cluster-sharding_${scala.binary.version}</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.fasterxml.jackson.dataformat</groupId>
            <artifactId>jackson-dataformat-yaml</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.apache.httpcomponents.client5</groupId>
            <artifactId>httpclient5</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.platform</groupId>
            <artifactId>junit-platform-launcher</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.bouncycastle</groupId>
            <artifactId>bcpkix-jdk18on</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.seleniumhq.selenium</groupId>
            <artifactId>selenium-chrome-driver</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-failsafe-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- *IT: they start JVMs from the jar that the package phase of node made. -->
                        <id>clusters</id>
                        <goals>
                            <goal>integration-test</goal>
                            <goal>verify</goal>
                        </goals>
                        <configuration>
                            <!-- Tests that share a cluster run one after another. -->
                            <runOrder>alphabetical</runOrder>
                            <excludedGroups>${stories.excluded}</excludedGroups>
                            <groups>${stories}</groups>
                            <systemPropertyVariables>
                                <junit.jupiter.execution.parallel.enabled>${stories.parallel}</junit.jupiter.execution.parallel.enabled>
                                <junit.jupiter.execution.parallel.config.fixed.parallelism>${stories.parallelism}</junit.jupiter.execution.parallel.config.fixed.parallelism>
                                <junit.jupiter.execution.parallel.config.fixed.max-pool-size>${stories.parallelism}</junit.jupiter.execution.parallel.config.fixed.max-pool-size>
                                <loads.relaxed>${loads.relaxed}</loads.relaxed>
                                <ringfence.jar>${project.basedir}/../node/target/ringfence.jar</ringfence.jar>
                                <!-- The test of the tutorial builds a separate Maven project. -->
                                <maven.home>${maven.home}</maven.home>
                            </systemPropertyVariables>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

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
                    <artifactId>ringfence-http</artifactId>
                    <version>${project.version}</version>
                    <type>test-jar</type>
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
        <profile>
            <!-- Those without a tag. -->
            <id>ci</id>
            <properties>
                <stories/>
                <stories.excluded>promise,release,soak</stories.excluded>
                <loads.relaxed>true</loads.relaxed>
                <stories.parallel>true</stories.parallel>
            </properties>
        </profile>
        <profile>
            <id>before-release</id>
            <properties>
                <stories>release</stories>
                <stories.parallel>true</stories.parallel>
            </properties>
        </profile>
        <profile>
            <!-- All that mvn verify leaves out, except the soaks. -->
            <id>stories</id>
            <properties>
                <stories/>
                <stories.excluded>promise,soak</stories.excluded>
                <stories.parallel>true</stories.parallel>
            </properties>
        </profile>
        <profile>
            <!-- Only the soak tests. -->
            <id>soak</id>
            <properties>
                <stories>soak</stories>
                <stories.excluded/>
            </properties>
        </profile>
        <profile>
            <!-- A named test runs regardless of its tags. -->
            <id>named-stories</id>
            <activation>
                <property>
                    <name>it.test</name>
                </property>
            </activation>
            <properties>
                <stories/>
                <stories.excluded/>
                <stories.parallel>false</stories.parallel>
            </properties>
        </profile>
    </profiles>
</project>
