package io.ringfence.app.command;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.GroupHandle;
import io.ringfence.Ledger;
import io.ringfence.LedgerHosts;
import io.ringfence.internal.partition.PartitionsView;
import io.ringfence.protocol.partition.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of five nodes lose their disks, and with them the majority of one of two partitions. */
@Tag("release")
class PartitionRecoveryTest {
    private static final List<String> NODES = List.of("r1", "r2", "r3", "r4", "r5");

    @TempDir Path root;
    private final Terminal terminal = new Terminal();
    private LedgerHosts hosts;

    @AfterEach
    void stop() {
        hosts.close();
    }

    @Test
    void messagesStopAtAGapUntilAnOperatorAcceptsIt() throws IOException, InterruptedException {
        hosts = new LedgerHosts(root, 2, NODES.toArray(String[]::new));
        for (String node : NODES) hosts.start(node, "");
        transfer("r1");
        hosts.awaitArrived("r1", 1);
        List<Row> rows = view("r1").table().rows();
        List<String> lost =
                rows.get(1).nodes().stream()
                        .filter(node -> !rows.get(0).nodes().contains(node))
                        .limit(2)
                        .toList();
        String last =
                rows.get(1).nodes().stream()
                        .filter(node -> !lost.contains(node))
                        .findFirst()
                        .orElseThrow();
        String other =
                rows.get(0).nodes().stream()
                        .filter(node -> !node.equals(last))
                        .findFirst()
                        .orElseThrow();

        hosts.stop(last);
        transfer(other);
        hosts.awaitArrived(other, 2);
        hosts.await(() -> assertThat(view(other).backlog(0).messages()).isZero());
        for (String node : lost) {
            hosts.stop(node);
            Files.move(root.resolve(node), root.resolve(node + "-lost"));
        }
        int exit =
                terminal.run(
                        Map.of(),
                        "recover-group",
                        "--group",
                        "ledger-1",
                        "--replica",
                        last,
                        "--data-dir",
                        root.resolve(last).toString(),
                        "--yes");
        assertThat(exit).as(terminal.err()).isZero();
        hosts.start(last, "");
        for (String node : lost) hosts.start(node, "");

        hosts.await(() -> assertThat(LedgerHosts.totals(hosts.client(other)).received()).isOne());
        transfer(other);
        GroupHandle<?, ?> sender =
                hosts.client(other).current().orElseThrow().replica(0).orElseThrow();
        hosts.await(
                () ->
                        assertThat(done(sender.outboxes(TIMEOUT)))
                                .anyMatch(outbox -> outbox.stopped().equals(Optional.of("lost"))));
        done(sender.acceptPosition("to.1", TIMEOUT));
        hosts.await(
                () -> assertThat(LedgerHosts.totals(hosts.client(other)).received()).isEqualTo(2));
    }

    private PartitionsView view(String node) {
        return hosts.client(node).current().orElseThrow().view();
    }

    private void transfer(String node) {
        done(
                hosts.client(node)
                        .submit(
                                new Ledger.Transfer(
                                        hosts.account("a", 0), hosts.account("a", 1), 1),
                                TIMEOUT));
    }
}
