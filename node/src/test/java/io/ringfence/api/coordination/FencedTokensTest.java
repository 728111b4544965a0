package io.ringfence.api.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.Disk;
import io.ringfence.Ringfence;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.replica.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The metrics for requests with a stale fencing token. */
class FencedTokensTest {

    private static final String[] VOTERS = {"r1", "r2", "r3"};

    /** One registry for all nodes. */
    private final MeterRegistry metrics = new SimpleMeterRegistry();

    private final List<LeaseNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        LeaseNode.closeAll(nodes);
    }

    private LeaseNode measured(LeaseNode node) {
        Ringfence.get(node.system()).metrics(metrics);
        nodes.add(node);
        return node;
    }

    private static EntryId acquire(LeaseNode at) {
        return ((Granted) at.write(new Acquire("jobs", "a", 60_000))).token();
    }

    private static Renew renewal(EntryId token) {
        return new Renew("jobs", token, OptionalLong.empty());
    }

    private double fenced() {
        return metrics.get("ringfence.fenced.tokens").counters().stream()
                .mapToDouble(Counter::count)
                .sum();
    }

    @Test
    @DisplayName("a stale token that three replicas reject is counted once, at the leader")
    void aStaleTokenIsCountedOnce() {
        for (String replica : VOTERS) measured(new LeaseNode(replica, Disk.empty(), "", VOTERS));
        nodes.forEach(node -> node.join(nodes.get(0)));
        EntryId stale = acquire(nodes.get(1));
        EntryId current = acquire(nodes.get(1));
        assertThat(nodes.get(1).write(renewal(current))).isInstanceOf(Granted.class);
        assertThat(fenced()).isZero();

        assertThat(nodes.get(1).write(renewal(stale))).isInstanceOf(Fenced.class);
        Put put = new Put("k", Payload.utf8("v"), Condition.NONE);
        assertThat(nodes.get(2).write(new PutEphemeral(put, "jobs", stale)))
                .isInstanceOf(Fenced.class);
        assertThat(nodes.get(0).awaitCaughtUp()).hasSize(VOTERS.length);
        assertThat(fenced()).isEqualTo(2);
    }

    @Test
    @DisplayName("a replica that applies its log again, or a new process, counts nothing again")
    void aReplayCountsNothing() {
        Disk disk = Disk.empty();

        LeaseNode node = measured(LeaseNode.alone(disk, ""));
        EntryId stale = acquire(node);
        EntryId current = acquire(node);
        assertThat(node.write(renewal(stale))).isInstanceOf(Fenced.class);
        assertThat(fenced()).isEqualTo(1);

        disk.fail(1, Event.EntriesAppended.class);
        node.submit(renewal(current));
        assertThat(node.write(renewal(current))).isInstanceOf(Granted.class);
        assertThat(fenced()).isEqualTo(1);

        node.close();
        LeaseNode next = measured(LeaseNode.alone(disk, ""));
        assertThat(next.write(renewal(current))).isInstanceOf(Granted.class);
        assertThat(fenced()).isEqualTo(1);
        assertThat(next.write(renewal(stale))).isInstanceOf(Fenced.class);
        assertThat(fenced()).isEqualTo(2);
    }
}
