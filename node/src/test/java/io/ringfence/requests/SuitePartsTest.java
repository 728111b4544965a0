package io.ringfence.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.api.GroupClient;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Check;
import io.ringfence.machines.LeaseReply;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.Registry;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply;
import io.ringfence.machines.RegistryReply.NotFound;
import io.ringfence.machines.RegistryReply.Stored;
import io.ringfence.machines.Suite;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampReply.Taken;
import io.ringfence.machines.WriterLease;
import io.ringfence.protocol.Payload;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One group with keys and leases, which a service uses through a separate codec for each. */
class SuitePartsTest {
    private final Disk disk = Disk.empty();
    private TestNode node;
    private RingfenceClient service;
    private GroupClient<RegistryCommand, RegistryReply> keys;
    private GroupClient<LeaseCommand, LeaseReply> leases;

    @BeforeEach
    void start() {
        node = TestNode.start("r1", disk, new Counter(), disk.journal("suite", "r1"), "r1");
        Ringfence.get(node.system()).init(Group.of("suite", Suite.machine()).withVoters("r1"));
        node.join(node);
        service = RingfenceClient.get(node.system());
        keys = service.group("suite", Registry.codec());
        leases = service.group("suite", Suite.leases());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static <R> Outcome<R> await(CompletionStage<Outcome<R>> asked) {
        return asked.toCompletableFuture().join();
    }

    @Test
    void eachPartIsUsedThroughItsOwnCodec() {
        Put put = new Put("k", Payload.utf8("v"), RegistryCommand.Condition.NONE);
        assertThat(await(keys.submit(put, TestNode.TIMEOUT)).orElseThrow())
                .isInstanceOf(Stored.class);
        Acquire acquire = new Acquire("jobs", "worker-7", 10_000);
        LeaseReply granted = await(leases.submit(acquire, TestNode.TIMEOUT)).orElseThrow();
        assertThat(granted).isInstanceOf(Granted.class);
        Check check = new Check("jobs", ((Granted) granted).token());
        assertThat(await(leases.submit(check, TestNode.TIMEOUT)).orElseThrow())
                .isInstanceOf(Granted.class);
        assertThat(await(keys.query(new Get("jobs"), TestNode.TIMEOUT)).orElseThrow())
                .isInstanceOf(NotFound.class);
        var timestamps = service.group("suite", Suite.timestamps());
        assertThat(await(timestamps.submit(new Take(2), TestNode.TIMEOUT)).orElseThrow())
                .isInstanceOf(Taken.class);
    }

    /** Such a lease would not exclude another service that holds the same name. */
    @Test
    void noLeaseIsGrantedByTheCodecForGroupsOfLeasesOnly() {
        var wrong = service.group("suite", WriterLease.codec());
        assertThat(await(wrong.submit(new Acquire("jobs", "w", 10_000), TestNode.TIMEOUT)))
                .isInstanceOfSatisfying(
                        Outcome.Unknown.class,
                        unknown -> assertThat(unknown.reason()).contains("Suite.leases()"));
    }
}
