<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd" child.project.url.inherit.append.path="false">
    <modelVersion>4.0.0</modelVersion>

    <!-- The parent of ringfence-parent, so that importing it manages the versions of no other libraries. -->
    <groupId>io.ringfence</groupId>
    <artifactId>ringfence-bom</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <packaging>pom</packaging>

    <name>Ringfence: bill of materials</name>
    <description>The versions of Ringfence's modules, and of the Akka, Scala and Jackson that they were tested with.</description>
    <!-- scripts/release writes the address of the repository in the place of each sources.url. -->
    <url>${sources.url}</url>
    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
        </license>
    </licenses>
    <developers>
        <developer>
            <name>The Ringfence maintainers</name>
            <url>${sources.url}</url>
        </developer>
    </developers>
    <scm child.scm.connection.inherit.append.path="false" child.scm.developerConnection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
        <connection>scm:git:${sources.url}</connection>
        <developerConnection>scm:git:${sources.url}</developerConnection>
        <url>${sources.url}</url>
    </scm>

    <properties>
        <scala.binary.version>2.13</scala.binary.version>
        <scala.version>2.13.18</scala.version>
        <jackson.version>2.21.8</jackson.version>
        <akka.version>2.8.5</akka.version>
        <akka-http.version>10.5.3</akka-http.version>
        <akka-management.version>1.4.0</akka-management.version>
        <akka-persistence-jdbc.version>5.2.1</akka-persistence-jdbc.version>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>io.ringfence</groupId>
                <artifactId>ringfence-api</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.ringfence</groupId>
                <artifactId>ringfence-protocol</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.ringfence</groupId>
                <artifactId>ringfence-persistence</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.ringfence</groupId>
                <artifactId>ringfence-node</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.ringfence</groupId>
                <artifactId>ringfence-http</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.ringfence</groupId>
                <artifactId>ringfence-app</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.ringfence</groupId>
                <artifactId>ringfence-testkit</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.ringfence</groupId>
                <artifactId>ringfence-client</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.ringfence</groupId>
                <artifactId>ringfence-spring-boot-starter</artifactId>
                <version>${project.version}</version>
            </dependency>

            <dependency>
                <groupId>org.scala-lang</groupId>
                <artifactId>scala-library</artifactId>
                <version>${scala.version}</version>
            </dependency>

            <!-- Akka's serializers bring an older Jackson, whose Scala module accepts no other databind. -->
            <dependency>
                <groupId>com.fasterxml.jackson</groupId>
                <artifactId>jackson-bom</artifactId>
                <version>${jackson.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>

            <!-- Akka: the bom holds every module of Akka at one version, also those that others bring. -->
            <dependency>
                <groupId>com.typesafe.akka</groupId>
                <artifactId>akka-bom_${scala.binary.version}</artifactId>
                <version>${akka.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>com.typesafe.akka</groupId>
                <artifactId>akka-http_${scala.binary.version}</artifactId>
                <version>${akka-http.version}</version>
            </dependency>
            <dependency>
                <groupId>com.typesafe.akka</groupId>
                <artifactId>akka-http-core_${scala.binary.version}</artifactId>
                <version>${akka-http.version}</version>
            </dependency>
            <dependency>
                <groupId>com.typesafe.akka</groupId>
                <artifactId>akka-parsing_${scala.binary.version}</artifactId>
                <version>${akka-http.version}</version>
            </dependency>
            <dependency>
                <groupId>com.typesafe.akka</groupId>
                <artifactId>akka-http-jackson_${scala.binary.version}</artifactId>
                <version>${akka-http.version}</version>
            </dependency>
            <dependency>
                <groupId>com.typesafe.akka</groupId>
                <artifactId>akka-http-testkit_${scala.binary.version}</artifactId>
                <version>${akka-http.version}</version>
            </dependency>
            <dependency>
                <groupId>com.lightbend.akka.management</groupId>
                <artifactId>akka-management_${scala.binary.version}</artifactId>
                <version>${akka-management.version}</version>
            </dependency>
            <dependency>
                <groupId>com.lightbend.akka.management</groupId>
                <artifactId>akka-management-cluster-bootstrap_${scala.binary.version}</artifactId>
                <version>${akka-management.version}</version>
            </dependency>
            <dependency>
                <groupId>com.typesafe.akka</groupId>
                <artifactId>akka-http-spray-json_${scala.binary.version}</artifactId>
                <version>${akka-http.version}</version>
            </dependency>
            <dependency>
                <groupId>com.lightbend.akka</groupId>
                <artifactId>akka-persistence-jdbc_${scala.binary.version}</artifactId>
                <version>${akka-persistence-jdbc.version}</version>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-clean-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-install-plugin</artifactId>
                    <version>3.1.4</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-deploy-plugin</artifactId>
                    <version>3.1.4</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-site-plugin</artifactId>
                    <version>3.21.0</version>
                </plugin>
            </plugins>
        </pluginManagement>
    </build>

    <profiles>
        <profile>
            <!-- What Maven Central asks of a release: see scripts/release. -->
            <id>release</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-javadoc-plugin</artifactId>
                        <version>3.12.0</version>
                        <configuration>
                            <doclint>all,-missing</doclint>
                            <quiet>true</quiet>
                            <notimestamp>true</notimestamp>
                            <!-- Hidden types are read from the module's jar: javadoc 17 fails on the sources of some. -->
                            <additionalOptions>-sourcepath ''</additionalOptions>
                            <additionalDependencies>
                                <dependency>
                                    <groupId>io.ringfence</groupId>
                                    <artifactId>${project.artifactId}</artifactId>
                                    <version>${project.version}</version>
                                </dependency>
                            </additionalDependencies>
                            <!-- What the manual names, and the values that users build or match. All other types are hidden. -->
                            <sourceFileIncludes>
                                <include>%regex[(?x)io/ringfence/(package-info | Group | GroupBackup | GroupHandle
                                    | GuardedTls | HostedGroup | HostedPartitions | LeaderTask | Readiness | Registration
                                    | ReplicaHost | ReplicaSetup | ReplicaStatus | Ringfence | RingfenceConfig).java]</include>
                                <include>%regex[(?x)io/ringfence/api/(package-info | AkkaCodec | Applied | Change
                                    | Changes | Codec | Consistency | Context | Decision | Effects | EventCodec
                                    | EventSourced | GroupClient | GroupMessage | GroupSession | HashTrieMap | JsonCodec
                                    | JsonMapping | NotDone | Outcome | Partitioned | PartitionedClient
                                    | RingfenceClient | SnapshotCodec | StateMachine | Submitter
                                    | WatchEnded).java]</include>
                                <include>%regex[(?x)io/ringfence/api/coordination/(package-info | FencingTokens
                                    | LeaseGroupSetup | RingfenceLease).java]</include>
                                <include>%regex[(?x)io/ringfence/app/(package-info | Main).java]</include>
                                <include>%regex[(?x)io/ringfence/client/(package-info | Change | Check | ClientSettings
                                    | EntryId | HeldLease | KeyValue | Lease | Listing | NotDone | Operation | Outcome
                                    | PutOption | Registry | RegistryClient | Rejection | Session | Timestamps
                                    | Transaction | TransactionResult | Watch).java]</include>
                                <include>%regex[(?x)io/ringfence/entity/(package-info | Entity | EntityClient
                                    | EntityMessage | EntityResult).java]</include>
                                <include>%regex[(?x)io/ringfence/fence/(package-info | TermFenceFile | TermFenceTable
                                    | TokenFenceTable).java]</include>
                                <include>%regex[(?x)io/ringfence/http/(package-info | HttpListening | OperatorHttp
                                    | Token | WatchRoute).java]</include>
                                <include>%regex[(?x)io/ringfence/http/tls/(package-info | PemFiles
                                    | ServerTls).java]</include>
                                <include>%regex[(?x)io/ringfence/machines/(package-info | AtomicCounter | CounterCommand
                                    | CounterReply | Lease | LeaseCommand | LeaseHolder | LeaseReply | Registry
                                    | RegistryCommand | RegistryReply | Suite | TimestampCommand | TimestampReply
                                    | Transaction | TransactionReply | WriterLease).java]</include>
                                <include>%regex[(?x)io/ringfence/table/(package-info | StateTable)\.java]</include>
                                <include>%regex[(?x)io/ringfence/outbox/(package-info | DeliveryPolicy | Outbox | OutboxStatus
                                    | EntityOutbox | Published).java]</include>
                                <include>%regex[(?x)io/ringfence/persistence/(package-info | Database).java]</include>
                                <include>%regex[(?x)io/ringfence/protocol/(package-info | EntryId | Index | MemberChange
                                    | Members | NamedMembers | Rejection | ReplicaId | ServingState | Term | TermFence
                                    | TokenFence).java]</include>
                                <include>%regex[(?x)io/ringfence/spring/(package-info | ReplicaSetupCustomizer
                                    | RingfenceAutoConfiguration | RingfenceTest).java]</include>
                                <include>%regex[(?x)io/ringfence/testkit/(package-info | MachineCheck
                                    | EntityCheck | EntityRun | MachineRun | PartitionedRun).java]</include>
                            </sourceFileIncludes>
                        </configuration>
                        <executions>
                            <execution>
                                <goals>
                                    <goal>jar</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-gpg-plugin</artifactId>
                        <version>3.2.8</version>
                        <executions>
                            <execution>
                                <goals>
                                    <goal>sign</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- Also for an installation from a clone: an IDE then shows the sources and their comments. -->
            <id>sources</id>
            <activation>
                <property>
                    <name>!quick</name>
                </property>
            </activation>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-source-plugin</artifactId>
                        <version>3.4.0</version>
                        <executions>
                            <execution>
                                <goals>
                                    <goal>jar-no-fork</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
