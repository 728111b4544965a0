package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.protocol.EntryId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Of the built-in commands, a full group rejects only those with a put. */
class MayGrowTest {
    private static final Put PUT = new Put("key", new byte[1]);
    private static final Delete DELETE = new Delete("old", Condition.NONE);
    private static final LeaseCommand ACQUIRE = new LeaseCommand.Acquire("lock", "me", 1_000);
    private static final TimestampCommand TAKE = new TimestampCommand.Take(1);
    private static final Transaction DELETES = Transaction.when().then(DELETE, new Get("key"));

    @Test
    void inTheSuite() {
        List<SuiteCommand> growing =
                List.of(
                        PUT,
                        new EphemeralCommand.PutEphemeral(PUT, "lock", EntryId.of(1, 2)),
                        Transaction.when().then(DELETE, PUT),
                        DELETES.otherwise(PUT),
                        new KnownTransaction(DELETES.otherwise(PUT)));
        List<SuiteCommand> others =
                List.of(
                        DELETE,
                        DELETES,
                        new KnownTransaction(DELETES),
                        ACQUIRE,
                        TAKE,
                        new EphemeralCommand.NextExpiry());
        assertThat(growing).allMatch(Suite.machine()::mayGrow);
        assertThat(others).noneMatch(Suite.machine()::mayGrow);
    }

    @Test
    void inGroupsOfTheirOwn() {
        assertThat(Registry.machine().mayGrow(PUT)).isTrue();
        assertThat(Registry.machine().mayGrow(DELETE)).isFalse();
        assertThat(WriterLease.machine().mayGrow(ACQUIRE)).isFalse();
        assertThat(TimestampOracle.machine().mayGrow(TAKE)).isFalse();
        assertThat(AtomicCounter.machine().mayGrow(new CounterCommand.Add(1))).isFalse();
    }
}
