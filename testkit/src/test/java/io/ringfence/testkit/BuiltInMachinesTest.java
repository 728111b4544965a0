package io.ringfence.testkit;

import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterCommand.Add;
import io.ringfence.machines.CounterCommand.CompareAndSet;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.TimestampCommand;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.List;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class BuiltInMachinesTest {
    /** Few, so that commands conflict. */
    private static final List<String> NAMES = List.of("a", "b", "ü/ö", "i", "I");

    @Test
    void theCounterMayBeReplicated() {
        MachineCheck.of(AtomicCounter::machine)
                .commands(BuiltInMachinesTest::counted)
                .queries(random -> new CounterCommand.Get())
                .seeds(3)
                .run();
    }

    private static CounterCommand counted(RandomGenerator random) {
        return switch (random.nextInt(4)) {
            case 0 -> new CompareAndSet(random.nextInt(3), random.nextInt(3));
            case 1 -> new Add(Long.MAX_VALUE);
            default -> new Add(random.nextInt(-2, 3));
        };
    }

    @Test
    void registryLeasesAndTimestampsMayBeReplicated() {
        MachineCheck.of(Suite::machine)
                .commands(BuiltInMachinesTest::any)
                .queries(random -> new RegistryCommand.ListKeys("", "", 1 + random.nextInt(5)))
                .seeds(3)
                .run();
    }

    private static SuiteCommand any(RandomGenerator random) {
        String name = NAMES.get(random.nextInt(NAMES.size()));
        return switch (random.nextInt(8)) {
            case 0 -> new RegistryCommand.Delete(name, condition(random));
            case 1 -> new RegistryCommand.Get(name);
            case 2 -> new TimestampCommand.Take(1 + random.nextInt(100));
            case 3 -> new LeaseCommand.Acquire(name, "h" + random.nextInt(3), ttl(random));
            case 4 -> new LeaseCommand.Renew(name, token(random), OptionalLong.of(ttl(random)));
            case 5 -> new LeaseCommand.Release(name, token(random));
            default ->
                    new RegistryCommand.Put(
                            name, Payload.utf8("v" + random.nextInt(99)), condition(random));
        };
    }

    private static long ttl(RandomGenerator random) {
        return 1L + random.nextInt(500);
    }

    private static EntryId token(RandomGenerator random) {
        return EntryId.of(1 + random.nextInt(3), 1 + random.nextInt(60));
    }

    private static Condition condition(RandomGenerator random) {
        return switch (random.nextInt(4)) {
            case 0 -> new Condition.IfAbsent();
            case 1 -> new Condition.IfVersion(Index.of(1 + random.nextInt(60)));
            default -> Condition.NONE;
        };
    }
}
