package io.ringfence.multijvm.upgrades;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Terminal;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Ringfence as it was released, built from its commit: once, and kept below {@code target}.
 *
 * @param root of the checkout
 */
public record ReleasedBuild(Path root) {
    /** What today's build has to go on with. A release puts its own here. */
    private static final String COMMIT = "95d03993";

    private static final Path BUILDS = Path.of("target", "released").toAbsolutePath();
    private static final Duration GIT = Duration.ofMinutes(1);
    private static final Duration BUILD = Duration.ofMinutes(30);

    /** What an operator waits for another leader. */
    private static final Duration OPERATOR = Duration.ofSeconds(60);

    /** Skips the test where there is no history to build it from. */
    public static ReleasedBuild get() throws IOException {
        return of(COMMIT);
    }

    /** The same of another commit, which knows less than today's build. */
    public static synchronized ReleasedBuild of(String commit) throws IOException {
        Path built = BUILDS.resolve(commit);
        if (!Files.exists(built)) {
            Files.createDirectories(BUILDS);
            build(commit, Files.createTempDirectory(BUILDS, "unfinished"), built);
        }
        return new ReleasedBuild(built);
    }

    private static void build(String commit, Path directory, Path built) throws IOException {
        boolean known = run("git cat-file -e " + commit + "^{commit}", BUILDS, "history", GIT);
        assumeTrue(
                known,
                "not in this checkout's history: the released commit "
                        + commit
                        + ", whose nodes this story needs. A whole clone has it.");
        String archive = "git -C ../../.. archive --output='%s/released.tar' %s";
        check(run(archive.formatted(directory, commit), BUILDS, "archive", GIT));
        check(run("tar xf released.tar", directory, "unpack", GIT));
        // The linter takes most of the time of a build, and changes no class.
        Path pom = directory.resolve("pom.xml");
        Files.writeString(pom, Files.readString(pom).replaceAll("<arg>-Xplugin:ErrorProne.*", ""));
        // The module that makes the jar of a node, and the one that it does not depend on.
        String module = Files.exists(directory.resolve("app")) ? "app,testkit" : "node";
        // Only the comparison of the API needs the starter.
        if (commit.equals(COMMIT)) module += ",spring-boot-starter";
        // What it needs the build of these tests has fetched already, or else Maven does.
        String maven =
                "%s/bin/mvn -B -ntp package -pl %s -am -Dmaven.test.skip -Dmaven.repo.local='%s'"
                        .formatted(
                                System.getProperty("maven.home"),
                                module,
                                System.getProperty("localRepository"));
        check(run(BuildsAhead.WHEN_IDLE + maven, directory, "build", BUILD));
        Files.move(directory, built, StandardCopyOption.ATOMIC_MOVE);
    }

    private static boolean run(String command, Path directory, String name, Duration atMost) {
        Terminal terminal = Terminal.run(command, directory, name);
        try {
            return terminal.exitCode(atMost) == 0;
        } finally {
            terminal.kill();
        }
    }

    private static void check(boolean done) {
        if (!done) throw new AssertionError("the release cannot be built: see " + BUILDS);
    }

    void start(TestCluster cluster, Node node) {
        node.start(cluster.arguments(node), jvm());
    }

    /**
     * Has its leaders step down until today's node leads. Each leaves the cluster for it, and joins
     * it again as the youngest.
     */
    static ReplicaView leadAfterStepDowns(TestCluster cluster, String replica) {
        ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
        while (!leader.replica().equals(replica)) {
            cluster.node(replica).client().within(OPERATOR).lead("step-down", "").done();
            cluster.awaitBack(leader.replica(), TestCluster.FORMING);
            leader = cluster.awaitLeaderAbove(leader.servingEpoch(), TestCluster.FAILOVER);
        }
        return leader;
    }

    /** What its nodes are started from. */
    public Path jar() {
        return root.resolve("node/target/ringfence.jar");
    }

    /** The module that services have on their class path. */
    Path protocol() {
        return root.resolve(Files.exists(root.resolve("api")) ? "api/target" : "protocol/target");
    }

    /** Options of a JVM that runs its jar, and not today's. */
    List<String> jvm() {
        List<String> options = new ArrayList<>(NodeProcess.optionsOf(jar()));
        // The releases before the last one may not know this setting.
        if (root.endsWith(COMMIT)) options.add(NodeProcess.databaseTemplate());
        options.addAll(List.of("-jar", jar().toString()));
        return options;
    }
}
