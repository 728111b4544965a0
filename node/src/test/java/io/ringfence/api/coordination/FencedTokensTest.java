package io.ringfence.api.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.Disk;
import io.ringfence.ReplicaStatus;
import io.ringfence.Ringfence;
import io.ringfence.api.Outcome;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.replica.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The metrics for requests with a stale fencing token. */
class FencedTokensTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String[] VOTERS = {"r1", "r2", "r3"};

    /** One registry for all nodes. */
    private final MeterRegistry metrics = new SimpleMeterRegistry();

    private final List<LeaseNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(LeaseNode::close);
    }

    private LeaseNode measured(LeaseNode node) {
        Ringfence.get(node.system()).metrics(metrics);
        nodes.add(node);
        return node;
    }

    private static Outcome<SuiteReply> submit(LeaseNode at, SuiteCommand command) {
        return at.group().submit(command, TIMEOUT).toCompletableFuture().join();
    }

    private static SuiteReply reply(LeaseNode at, SuiteCommand command) {
        Outcome<SuiteReply> outcome = submit(at, command);
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<SuiteReply>) outcome).result();
    }

    private static EntryId acquire(LeaseNode at) {
        return ((Granted) reply(at, new Acquire("jobs", "a", 60_000))).token();
    }

    private static Renew renewal(EntryId token) {
        return new Renew("jobs", token, OptionalLong.empty());
    }

    private double fenced() {
        return metrics.get("ringfence.fenced.tokens").counters().stream()
                .mapToDouble(Counter::count)
                .sum();
    }

    /** Waits until every replica has applied the log. */
    private void awaitApplied() {
        LeaseNode asked = nodes.get(0);
        TestProbe.create(asked.system())
                .awaitAssert(
                        TIMEOUT,
                        () ->
                                assertThat(asked.group().cluster().toCompletableFuture().join())
                                        .hasSize(VOTERS.length)
                                        .allMatch(s -> s.appliedIndex() == s.last().index().value())
                                        .extracting(ReplicaStatus::last)
                                        .containsOnly(last(asked)));
    }

    private static EntryId last(LeaseNode node) {
        return node.group().status().toCompletableFuture().join().last();
    }

    @Test
    @DisplayName("a stale token that three replicas reject is counted once, at the leader")
    void aStaleTokenIsCountedOnce() {
        for (String replica : VOTERS) measured(LeaseNode.start(replica, "", VOTERS));
        nodes.forEach(node -> LeaseNode.join(node.system(), nodes.get(0).system()));
        EntryId stale = acquire(nodes.get(1));
        EntryId current = acquire(nodes.get(1));
        assertThat(reply(nodes.get(1), renewal(current))).isInstanceOf(Granted.class);
        assertThat(fenced()).isZero();

        assertThat(reply(nodes.get(1), renewal(stale))).isInstanceOf(Fenced.class);
        Put put = new Put("k", Payload.utf8("v"), Condition.NONE);
        assertThat(reply(nodes.get(2), new PutEphemeral(put, "jobs", stale)))
                .isInstanceOf(Fenced.class);
        awaitApplied();
        assertThat(fenced()).isEqualTo(2);
    }

    @Test
    @DisplayName("a replica that applies its log again, or a new process, counts nothing again")
    void aReplayCountsNothing() {
        Disk disk = Disk.empty();
        String journal =
                "ringfence.journals.registry.r1 { class = io.ringfence.DiskJournal, disk = %s }"
                        .formatted(disk.name());
        LeaseNode node = measured(LeaseNode.alone(journal));
        EntryId stale = acquire(node);
        EntryId current = acquire(node);
        assertThat(reply(node, renewal(stale))).isInstanceOf(Fenced.class);
        assertThat(fenced()).isEqualTo(1);

        disk.fail(1, Event.EntriesAppended.class);
        submit(node, renewal(current));
        assertThat(reply(node, renewal(current))).isInstanceOf(Granted.class);
        assertThat(fenced()).isEqualTo(1);

        node.close();
        LeaseNode next = measured(LeaseNode.alone(journal));
        assertThat(reply(next, renewal(current))).isInstanceOf(Granted.class);
        assertThat(fenced()).isEqualTo(1);
        assertThat(reply(next, renewal(stale))).isInstanceOf(Fenced.class);
        assertThat(fenced()).isEqualTo(2);
    }
}
