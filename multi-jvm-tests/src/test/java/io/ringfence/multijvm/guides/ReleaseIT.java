package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringfence.multijvm.harness.BuildsAhead;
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

/** The output of {@code scripts/release}, and an external project that depends on it. */
@Tag("release")
class ReleaseIT {
    private static final String VERSION = "9.8.7";
    private static final String SOURCES = "https://example.org/ringfence.git";
    private static final List<String> POMS = List.of("bom", "parent");
    private static final List<String> JARS =
            List.of("api", "protocol", "persistence", "node", "http", "client", "app", "testkit");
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
        // The path of gpg's socket has to be short.
        Path keys = Files.createTempDirectory("keys");
        String env = "env GNUPGHOME='%s' MAVEN_OPTS=-Xmx1g ".formatted(keys);
        try {
            run(env + "gpg --batch --passphrase '' --quick-gen-key test@example.org ed25519");
            run(env + "gpg --output key.gpg --export");
            String release = "../../../scripts/release %s %s repository -Dmaven.repo.local='%s'";
            String libraries = System.getProperty("localRepository");
            run(BuildsAhead.WHEN_IDLE + env + release.formatted(VERSION, SOURCES, libraries));
        } finally {
            run(env + "gpgconf --kill all");
            run("rm -rf '" + keys + "'");
        }
        made = true;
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
        return Stream.concat(
                        POMS.stream().map(module -> file(module, ".pom")),
                        JARS.stream().flatMap(m -> endings.stream().map(e -> file(m, e))))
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
            run("gpgv --keyring ./key.gpg '%s.asc' '%<s'".formatted(artifact));
        }
        for (String module : JARS) {
            assertThat(file(module, ".pom"))
                    .content()
                    .contains("<name>", "<description>")
                    .doesNotContain("SNAPSHOT");
            assertThat(entries(file(module, ".jar"))).noneMatch(e -> e.endsWith("Test.class"));
        }
        assertThat(entries(file("node", "-sources.jar"))).contains("io/ringfence/ReplicaHost.java");
        assertThat(entries(file("node", "-javadoc.jar"))).contains("io/ringfence/ReplicaHost.html");
        // All others inherit it.
        assertThat(file("bom", ".pom"))
                .content()
                .contains("<licenses>", "<developers>", "scm:git:" + SOURCES, "<url>" + SOURCES);
    }

    @Test
    void theBomListsOnlyRingfenceAndAkka() throws IOException {
        String bom = Files.readString(file("bom", ".pom"));
        assertThat(bom).doesNotContain("<parent>");
        assertThat(JARS).allMatch(module -> bom.contains(">ringfence-" + module + "<"));
        assertThat(Pattern.compile("<dependency>\\s*<groupId>(.*?)<").matcher(bom).results())
                .extracting(group -> group.group(1))
                .contains("com.typesafe.akka")
                .allMatch(group -> group.equals("io.ringfence") || group.contains(".akka"));
    }

    private void copyTheExample() throws IOException {
        new TutorialProject(project).copy(Path.of("../examples/spring-boot"));
        for (String build : List.of("pom.xml", "build.gradle")) {
            Path file = project.resolve(build);
            Files.writeString(file, Files.readString(file).replaceAll("[\\d.]+-SNAPSHOT", VERSION));
        }
    }

    @Test
    @DisplayName("Spring Boot, built by Maven: health, metrics, and a request during the shutdown")
    void aSpringApplicationHasAReplica() throws IOException {
        copyTheExample();
        Path repository = LocalRepository.with(RELEASED.resolve("repository/io/ringfence"));
        LocalRepository.run(repository, "mvn package", project, "build").succeeds(BUILD);
        String jar = "java -jar target/orders-1.jar --orders.voters=r1,r2";
        int seed = Ports.free();
        try (SpringNode first = new SpringNode(project, jar, "r1", seed, seed)) {
            assertThat(first.awaitReadiness(503)).contains("OUT_OF_SERVICE", "reason");
            try (SpringNode second = new SpringNode(project, jar, "r2", Ports.free(), seed)) {
                assertThat(first.awaitReadiness(200)).contains("serving in epoch");
                second.awaitReadiness(200);
                assertThat(second.order(() -> {})).contains("{\"value\":1}");
                assertThat(second.metrics()).contains("ringfence_commit_index{group=\"orders\"");
                assertThat(first.order(first::beginShutdown)).contains("{\"value\":2}");
                first.awaitEnd();
                assertThat(project.resolve("data/r2/postgres/postmaster.pid")).exists();
                assertThat(project.resolve("data/r1/postgres/postmaster.pid")).doesNotExist();
            }
        }
    }

    @Test
    void gradleBuildsTheSameApplication() throws IOException {
        boolean there = Terminal.run("sh -c 'command -v gradle'", project, "which").exitCode() == 0;
        assumeTrue(there, "no gradle on the PATH");
        copyTheExample();
        String gradle = "gradle --no-daemon -Dmaven.repo.local='%s' installDist";
        Terminal.run(gradle.formatted(RELEASED.resolve("repository")), project, "build")
                .succeeds(BUILD);
        int port = Ports.free();
        try (SpringNode node =
                new SpringNode(project, "build/install/orders/bin/orders", "r1", port, port)) {
            node.awaitReadiness(200);
            assertThat(node.order(() -> {})).contains("{\"value\":1}");
        }
    }
}
