package io.ringfence.app.command.mistakes;

import static io.ringfence.TestMember.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.command.mistakes.Scenario.Layout;
import io.ringfence.app.command.mistakes.Scenario.Procedure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** An operator promotes the standby of a server that has the journals of some nodes. */
final class DatabaseFailover implements AutoCloseable {
    private static final String GROUP = "bank";
    private static final Layout THREE = new Layout(List.of("r1", "r2", "r3"), 1);
    private static final Scenario SCENARIO =
            new Scenario(Procedure.RECOVERY, false, List.of(GROUP), THREE, THREE, List.of());

    private final ReplicatedServer server;
    private final Run run;

    DatabaseFailover(Path root) throws IOException, InterruptedException {
        server = new ReplicatedServer(root);
        run = Run.of(SCENARIO, Scenario.random(1), new Site(SCENARIO, root));
    }

    /** Only r1 and r2 have the last payments. Then r1 stops, r2 loses them, and r3 returns. */
    void toAStandbyThatLags() throws InterruptedException {
        List<Node> nodes = run.site().newNodes(THREE);
        Node r2 = nodes.get(1);
        useServer(r2);
        run.startExact(nodes);
        server.lag();
        run.stop(nodes.subList(2, 3));
        run.requireExact(nodes.subList(0, 2));
        run.stop(nodes.subList(0, 1));

        server.failOver();
        run.start(nodes.subList(2, 3));

        awaitQuarantine(r2, nodes.subList(1, 3));
        run.startExact(nodes);
        // Without r1, a quorum needs the rebuilt r2.
        awaitStatus(r2, List.of(), "any 1 node may fail");
    }

    /** A quarantine of all replicas would stop the group. */
    void toASynchronousStandby() throws InterruptedException {
        List<Node> nodes = run.site().newNodes(THREE);
        nodes.forEach(this::useServer);
        run.startExact(nodes);
        Customers.Round inFlight =
                run.customers().pay(nodes, GROUP, run.customers().models.get(GROUP));

        server.failOver();

        inFlight.done().join();
        run.requireExact(nodes);
    }

    /** The node is stopped during the failover, and the operator accepts the loss. */
    void ofASoleVoter() throws InterruptedException {
        List<Node> nodes = run.site().newNodes(new Layout(List.of("r1"), 1));
        Node node = nodes.get(0);
        useServer(node);
        run.startExact(nodes);
        server.lag();
        Model model = run.customers().models.get(GROUP);
        Customers.Round lost = run.customers().pay(nodes, GROUP, model);
        assertThat(lost.done().join()).isTrue();
        run.stop(nodes);

        server.failOver();
        Line recover =
                Line.of(
                        "recover-group --group %s --findings %s",
                        GROUP, run.site().newPath("found"));
        assertThat(run.operator().run(recover.on(node)).text()).contains("--quarantined");
        run.start(nodes);
        awaitQuarantine(node, nodes);
        run.stop(nodes);

        run.operator().run(recover.with("--quarantined").on(node));
        run.operator().succeed(recover.with("--quarantined --yes").on(node));
        lost.payments().forEach(model::mayLose);
        run.startExact(nodes);
    }

    private void useServer(Node node) {
        node.database = Optional.of(server.newSchema(node.id));
    }

    private void awaitQuarantine(Node node, List<Node> running) {
        awaitStatus(node, running, "recover-group --quarantined");
    }

    /** The model fails the test if one of those nodes serves an account that lacks a payment. */
    private void awaitStatus(Node node, List<Node> readFrom, String text) {
        long end = System.nanoTime() + TIMEOUT.multipliedBy(2).toNanos();
        while (true) {
            String status = run.operator().look(Line.of("status").at(node, GROUP));
            if (status.contains(text)) return;
            run.customers().read(readFrom.stream().filter(Node::isReady).toList());
            assertThat(end - System.nanoTime())
                    .as("the time for %s in %s", text, status)
                    .isPositive();
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }
    }

    @Override
    public void close() {
        run.site().close();
        server.close();
    }
}
