package io.ringfence.app.command.mistakes;

import static io.ringfence.TestMember.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.app.command.mistakes.Scenario.Layout;
import io.ringfence.app.command.mistakes.Scenario.Procedure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A cluster on a network restarts with its volumes not mounted: first all of them, then one. */
final class MissingVolumes {
    private static final String GROUP = "bank";
    private static final Layout LAYOUT = new Layout(List.of("r1", "r2", "r3"), 2);

    static final Scenario SCENARIO =
            new Scenario(Procedure.RESTORE, false, List.of(GROUP), LAYOUT, LAYOUT, List.of());

    /** Not a loopback address, although all traffic stays on loopback. */
    private static final Config NETWORK =
            ConfigFactory.parseString(
                    "akka.remote.artery.bind.hostname = \"0.0.0.0\", ringfence.trusted-network ="
                            + " on");

    private final Run run;
    private final List<Node> nodes;

    MissingVolumes(Run run) {
        this.run = run;
        this.nodes = run.site().newNodes(LAYOUT);
        nodes.forEach(node -> node.settings = NETWORK);
    }

    void carryOut() {
        Line init = Line.of("init");
        startAndRequireWaiting();
        run.operator().succeed(init.at(nodes.get(2), GROUP));
        awaitReady();
        run.stop(nodes);

        List<Path> volumes = nodes.stream().map(node -> node.directory).toList();
        nodes.forEach(run.site()::newDirectory);
        startAndRequireWaiting();
        run.site().crash(nodes);

        // The first node stays without its volume, and the others rebuild it.
        for (int i = 1; i < nodes.size(); i++) nodes.get(i).directory = volumes.get(i);
        run.startExact(nodes);
        assertThat(run.operator().run(init.at(nodes.get(0), GROUP)).text())
                .contains("exists already");
    }

    /** The model fails the test if a node responds with an empty account instead. */
    private void startAndRequireWaiting() {
        run.start(nodes);
        assertThat(run.awaitExact(nodes)).as("the refusal").isPresent();
        for (Node node : nodes) {
            await(() -> node.refusal().isPresent());
            assertThat(node.isReady()).isFalse();
            assertThat(run.operator().look(Line.of("status").at(node, GROUP)))
                    .contains(node.directory.toString(), "mount or restore", "ringfence init");
        }
    }

    private void awaitReady() {
        await(() -> nodes.stream().allMatch(Node::isReady));
        run.requireExact(nodes);
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(end - System.nanoTime()).as("the time that is left").isPositive();
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }
}
