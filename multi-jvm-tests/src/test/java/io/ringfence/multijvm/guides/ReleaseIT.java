package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.ClientAccess;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.ProcessSet;
import io.ringfence.multijvm.harness.Terminal;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The output of {@code scripts/release}, and an external project that depends on it. */
@Tag("release")
class ReleaseIT {
    private static final String VERSION = "9.8.7";
    private static final String SOURCES = "https://example.org/ringfence.git";
    private static final List<String> POMS = List.of("bom", "parent");
    private static final List<String> JARS =
            List.of(
                    "api",
                    "protocol",
                    "persistence",
                    "node",
                    "http",
                    "client",
                    "app",
                    "testkit",
                    "spring-boot-starter");
    private static final String STANDALONE = "-standalone.jar";
    private static final Duration BUILD = Duration.ofMinutes(30);
    private static final Path RELEASED = Path.of("target", "release").toAbsolutePath();

    private static boolean made;

    @TempDir Path project;

    @BeforeAll
    @BuildsAhead.Build
    static synchronized void release() throws IOException {
        if (made) return;
        TestCluster.delete(RELEASED);
        Files.createDirectories(RELEASED);
        release("", "repository");
        made = true;
    }

    /** Signs with a new key, whose public part is saved beside the repository. */
    private static void release(String options, String repository) throws IOException {
        // The path of gpg's socket has to be short.
        Path keys = Files.createTempDirectory("keys");
        String env = "env GNUPGHOME='%s' MAVEN_OPTS=-Xmx1g ".formatted(keys);
        try {
            run(env + "gpg --batch --passphrase '' --quick-gen-key test@example.org ed25519");
            run(env + "gpg --output " + repository + ".gpg --export");
            String release = "../../../scripts/release %s %s %s %s -Dmaven.repo.local='%s'";
            String libraries = System.getProperty("localRepository");
            run(
                    BuildsAhead.WHEN_IDLE
                            + env
                            + release.formatted(options, VERSION, SOURCES, repository, libraries));
        } finally {
            run(env + "gpgconf --kill all");
            run("rm -rf '" + keys + "'");
        }
    }

    private static void run(String command) {
        Terminal.run(command, RELEASED, "release").succeeds(BUILD);
    }

    @AfterEach
    void end() {
        ProcessSet.below(project.toAbsolutePath()).end();
    }

    private static Path file(String module, String ending) {
        String name = "ringfence-" + module;
        return RELEASED.resolve("repository/io/ringfence")
                .resolve(Path.of(name, VERSION, name + "-" + VERSION + ending));
    }

    private static List<Path> artifacts() {
        List<String> endings = List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar");
        return Stream.of(
                        POMS.stream().map(module -> file(module, ".pom")),
                        JARS.stream().flatMap(m -> endings.stream().map(e -> file(m, e))),
                        Stream.of(file("app", STANDALONE)))
                .flatMap(files -> files)
                .toList();
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }

    @Test
    @DisplayName("each module has sources, Javadoc, signatures and checksums, and no tests")
    void theReleaseMeetsMavenCentralsRequirements() throws IOException {
        try (Stream<Path> files = Files.walk(RELEASED.resolve("repository"))) {
            assertThat(files.filter(file -> file.toString().matches(".*\\.(jar|pom|xml)")))
                    .containsExactlyInAnyOrderElementsOf(artifacts());
        }
        for (Path artifact : artifacts()) {
            assertThat(artifact)
                    .hasDigest("SHA-1", Files.readString(Path.of(artifact + ".sha1")))
                    .hasDigest("MD5", Files.readString(Path.of(artifact + ".md5")));
            run("gpgv --keyring ./repository.gpg '%s.asc' '%<s'".formatted(artifact));
        }
        for (String module : JARS) {
            assertThat(file(module, ".pom"))
                    .content()
                    .contains("<name>", "<description>")
                    .doesNotContain("SNAPSHOT");
            assertThat(entries(file(module, ".jar")))
                    .filteredOn(entry -> entry.endsWith("Test.class"))
                    .isSubsetOf("io/ringfence/spring/RingfenceTest.class");
        }
        assertThat(entries(file("node", "-sources.jar"))).contains("io/ringfence/ReplicaHost.java");
        assertThat(entries(file("node", "-javadoc.jar"))).contains("io/ringfence/ReplicaHost.html");
        // All others inherit it.
        assertThat(file("bom", ".pom"))
                .content()
                .contains("<licenses>", "<developers>", "scm:git:" + SOURCES, "<url>" + SOURCES);
    }

    @Test
    void anOperatorFetchesTheStandaloneJarAndRunsCommands() throws IOException {
        String fetch =
                "mvn dependency:copy -Dartifact=io.ringfence:ringfence-app:%s:jar:standalone"
                        + " -DoutputDirectory=.";
        assertThat(Path.of("../docs/internals/releasing.md"))
                .content()
                .containsPattern(fetch.formatted("[\\d.]+"));
        Path repository = LocalRepository.with(RELEASED.resolve("repository/io/ringfence"));
        LocalRepository.run(repository, fetch.formatted(VERSION), project, "fetch").succeeds(BUILD);
        Path jar = project.resolve(file("app", STANDALONE).getFileName());

        assertRunsANode(jar);
    }

    private void assertRunsANode(Path jar) {
        assertThat(outputOf(jar, "--version")).contains("Ringfence " + VERSION + "\n");

        int http = Ports.free();
        String start =
                "java -jar '%s' node --replica r1 --voters r1 --port %d --seeds 127.0.0.1:%<d"
                        + " --http-port %d --data-dir '%s'";
        Path data = project.resolve("data");
        Terminal node =
                Terminal.run(start.formatted(jar, Ports.free(), http, data), project, "node");
        NodeClient client = NodeClient.at(http, ClientAccess.of(List.of()));
        Await.until(
                "the node takes a write",
                TestCluster.FORMING,
                () -> client.put("k", "the value").isDone(),
                node::output);
        assertThat(outputOf(jar, "get k --url http://127.0.0.1:" + http)).startsWith("the value");
        node.end();
    }

    private String outputOf(Path jar, String command) {
        Terminal java = Terminal.run("java -jar '" + jar + "' " + command, project, "command");
        java.succeeds(TestCluster.FORMING);
        return java.output();
    }

    @Test
    void theBomListsOnlyRingfenceAkkaScalaJacksonAndItu() throws IOException {
        String bom = Files.readString(file("bom", ".pom"));
        assertThat(bom).doesNotContain("<parent>");
        assertThat(JARS).allMatch(module -> bom.contains(">ringfence-" + module + "<"));
        String groups =
                "io.ringfence|org.scala-lang|.*[.]akka.*|com.fasterxml.jackson|com.ethlo.time";
        assertThat(Pattern.compile("<dependency>\\s*<groupId>(.*?)<").matcher(bom).results())
                .extracting(group -> group.group(1))
                .contains("com.typesafe.akka", "com.fasterxml.jackson")
                .allMatch(group -> group.matches(groups));
    }

    @Test
    void theTreeForPekkoIsReleasedUnderAnotherGroupId() throws IOException {
        release("--pekko --group org.example", "other");

        for (Path artifact : artifacts()) {
            Path name = RELEASED.resolve("repository/io/ringfence").relativize(artifact);
            Path other = RELEASED.resolve("other/org/example/pekko").resolve(name);
            run("gpgv --keyring ./other.gpg '%s.asc' '%<s'".formatted(other));
            if (name.toString().endsWith(".pom")) {
                assertThat(other)
                        .content()
                        .doesNotContain("<groupId>io.ringfence", "<groupId>com.typesafe.akka");
            }
            if (name.toString().endsWith(STANDALONE)) assertRunsANode(other);
        }
    }

    private void copyTheExample(String boot) throws IOException {
        SpringProject.write(project, boot);
        for (String build : List.of("pom.xml", "build.gradle")) {
            Path file = project.resolve(build);
            Files.writeString(file, Files.readString(file).replaceAll("[\\d.]+-SNAPSHOT", VERSION));
        }
    }

    /** {@link SpringExampleIT} has the version of the example. */
    @ParameterizedTest
    @ValueSource(strings = {"3.3.13", "4.2.1"})
    void everyModuleWorksWithTheBomOfSpringBoot(String boot) throws IOException {
        copyTheExample(boot);
        Path repository = LocalRepository.with(RELEASED.resolve("repository/io/ringfence"));
        // So that these versions of the libraries have to unpack PostgreSQL.
        String binaries =
                " '-Dringfence.embedded-postgres.binaries-directory=%s'"
                        .formatted(project.resolve("binaries"));
        LocalRepository.run(repository, "mvn package" + binaries, project, "build").succeeds(BUILD);
        assertServes(SpringProject.JAR);
    }

    private void assertServes(String command) {
        try (SpringNode node = new SpringNode(project, command, "r1", Ports.free())) {
            assertThat(node.awaitReadiness(200)).contains("serving in epoch");
            assertThat(node.done("PUT /jobs/a").path("status").asText()).isEqualTo("READY");
            assertThat(node.request("GET /actuator/metrics/ringfence.commit.index").body())
                    .contains("jobs");
        }
    }

    @Test
    void gradleBuildsTheSameApplication() throws IOException {
        copyTheExample("");
        String gradle = "gradle --no-daemon -Dmaven.repo.local='%s' installDist";
        Terminal.run(gradle.formatted(RELEASED.resolve("repository")), project, "build")
                .succeeds(BUILD);
        assertServes("build/install/jobs/bin/jobs");
    }
}
