package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ringfence.api.Applied;
import io.ringfence.api.Context;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.EphemeralCommand.NextExpiry;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Release;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.ListKeys;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply.Changed;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The changes that watchers of the registry receive when keys are attached to leases. */
class SuiteChangesTest {
    private static final StateMachine<Suite.State, SuiteCommand, SuiteReply> MACHINE =
            Suite.machine();
    private static final EntryId A = EntryId.of(1, 1);
    private static final EntryId B = EntryId.of(1, 2);
    private static final OptionalLong AS_BEFORE = OptionalLong.empty();

    private Suite.State state = MACHINE.empty();
    private long index;
    private long now = 1_000;

    private Optional<SuiteReply> change(SuiteCommand command) {
        Suite.State before = state;
        Context context = new Context(EntryId.of(1, ++index), now, 1, now, Map.of());
        Applied<Suite.State, SuiteReply> applied = MACHINE.apply(before, context, command);
        state = applied.state();
        return MACHINE.change(before, context, command, applied);
    }

    private static Put put(String key) {
        return new Put(key, new byte[] {1});
    }

    private static Delete delete(String key) {
        return new Delete(key, Condition.NONE);
    }

    private static String text(Optional<SuiteReply> told) {
        return told.map(RegistryReply::changes).orElse(List.of()).stream()
                .map(c -> (c.value().isPresent() ? "+" : "-") + c.key())
                .collect(Collectors.joining(" "));
    }

    /** Lease a has keys 1 and 3, and a TTL of 100 ms. Lease b has key 2, and a TTL of 200 ms. */
    private void begin() {
        change(new Acquire("a", "h", 100));
        change(new Acquire("b", "h", 200));
        change(new PutEphemeral(put("1"), "a", A));
        change(new PutEphemeral(put("2"), "b", B));
        change(new PutEphemeral(put("3"), "a", A));
        change(put("plain"));
    }

    private static Stream<Arguments> entries() {
        return Stream.of(
                arguments(0, put("4"), "+4"),
                arguments(0, put("1"), "+1"),
                arguments(0, delete("1"), "-1"),
                arguments(0, new PutEphemeral(put("4"), "a", A), "+4"),
                arguments(0, new PutEphemeral(put("2"), "a", A), "+2"),
                arguments(0, new PutEphemeral(put("4"), "a", B), ""),
                arguments(0, new Take(1), ""),
                arguments(0, new NextExpiry(), ""),
                arguments(0, new Renew("a", A, AS_BEFORE), ""),
                arguments(0, new Acquire("a", "other", 100), ""),
                arguments(0, new Acquire("a", "h", 100), "-1 -3"),
                arguments(0, new Release("a", B), ""),
                arguments(0, new Release("a", A), "-1 -3"),
                arguments(0, new Release("b", B), "-2"),
                arguments(99, new NextExpiry(), ""),
                arguments(100, new NextExpiry(), "-1 -3"),
                arguments(100, new Take(1), "-1 -3"),
                arguments(100, new Get("1"), "-1 -3"),
                arguments(100, put("0"), "-1 -3 +0"),
                arguments(100, put("1"), "-1 -3 +1"),
                arguments(100, delete("1"), "-1 -3"),
                arguments(100, delete("2"), "-1 -3 -2"),
                arguments(100, new PutEphemeral(put("1"), "a", A), "-1 -3"),
                arguments(100, new PutEphemeral(put("1"), "b", B), "-1 -3 +1"),
                arguments(100, new Renew("a", A, AS_BEFORE), "-1 -3"),
                arguments(100, new Acquire("a", "other", 100), "-1 -3"),
                arguments(100, new Release("a", A), "-1 -3"),
                arguments(100, new Release("b", B), "-1 -3 -2"),
                arguments(200, new NextExpiry(), "-1 -2 -3"),
                arguments(200, put("2"), "-1 -2 -3 +2"));
    }

    @ParameterizedTest
    @MethodSource("entries")
    @DisplayName("C7 an entry's changes are reported together: expired keys first, then its writes")
    void theChangesOfAnEntryAreReportedTogether(
            long laterMillis, SuiteCommand command, String told) {
        begin();
        now += laterMillis;
        assertThat(text(change(command))).isEqualTo(told);
    }

    @ParameterizedTest
    @CsvSource({"'', -1 -3 +10", "1, -1 +10", "10, +10", "3, -3", "2, ''"})
    void aWatchReceivesOnlyItsOwnKeys(String prefix, String told) {
        begin();
        now += 100;
        Optional<SuiteReply> change = change(put("10"));
        assertThat(text(change.flatMap(MACHINE.watched(new ListKeys(prefix, "", 1)))))
                .isEqualTo(told);
    }

    @Test
    void aSingleChangeIsNotWrapped() {
        begin();
        Changed gone = new Changed("2", Optional.empty());
        assertThat(change(new Release("b", B))).contains(gone);
        now += 100;
        Optional<SuiteReply> both = change(put("plain"));
        assertThat(both.flatMap(MACHINE.watched(new Get("1"))))
                .contains(new Changed("1", Optional.empty()));
    }

    /** A random command on a few keys and leases. Its token may be stale. */
    private SuiteCommand any(Random random, EntryId token) {
        String key = Integer.toString(random.nextInt(12));
        String lease = Integer.toString(random.nextInt(3));
        return switch (random.nextInt(10)) {
            case 0 -> put(key);
            case 1 -> delete(key);
            case 2 -> new Release(lease, token(lease, token));
            case 3 ->
                    new Renew(lease, token(lease, token), OptionalLong.of(1 + random.nextInt(50)));
            case 4, 5 -> new Acquire(lease, "h" + random.nextInt(2), 1 + random.nextInt(50));
            default -> new PutEphemeral(put(key), lease, token(lease, token));
        };
    }

    private EntryId token(String lease, EntryId otherwise) {
        Lease held = state.leases().get(lease);
        return held == null ? otherwise : held.token();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1"})
    @DisplayName(
            "C7 a watcher that applies the changes has exactly the current keys after each entry")
    void applyingTheChangesReproducesTheKeys(String prefix) {
        Function<SuiteReply, Optional<SuiteReply>> watched =
                MACHINE.watched(new ListKeys(prefix, "", 1));
        Random random = new Random(7);
        Map<String, Index> followed = new TreeMap<>();
        int together = 0;
        for (int i = 0; i < 20_000; i++) {
            now += random.nextInt(10);
            List<Changed> told =
                    change(any(random, A))
                            .flatMap(watched)
                            .map(RegistryReply::changes)
                            .orElse(List.of());
            if (told.size() > 1) together++;
            for (Changed c : told) {
                Index before = followed.remove(c.key());
                if (c.value().isEmpty()) {
                    assertThat(before).as("entry %s: %s", index, c).isNotNull();
                }
                c.value().map(Value::version).ifPresent(v -> followed.put(c.key(), v));
            }
            Map<String, Index> there = new TreeMap<>();
            state.keys().forEach((k, v) -> there.put(k, v.version()));
            there.keySet().removeIf(key -> !key.startsWith(prefix));
            assertThat(followed).as("after entry %s", index).isEqualTo(there);
        }
        assertThat(together).isGreaterThan(10);
    }
}
