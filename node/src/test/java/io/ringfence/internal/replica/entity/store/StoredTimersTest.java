package io.ringfence.internal.replica.entity.store;

import static io.ringfence.internal.replica.entity.store.StoredReplica.filled;
import static io.ringfence.internal.replica.entity.store.StoredReplica.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.StoredEntity;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.TimerWindow;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

class StoredTimersTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final ScheduledTimer START = new ScheduledTimer("", 0);

    @TempDir Path data;

    private static EntityMap changed(
            EntityMap state,
            boolean fires,
            List<ScheduledTimer> removed,
            List<ScheduledTimer> added) {
        return state.with(id(0), new byte[1], new SideChanges(0, fires, removed, added));
    }

    private static List<ScheduledTimer> timers(int count) {
        return IntStream.range(0, count)
                .mapToObj(n -> new ScheduledTimer(id(0) + "#" + n, n))
                .toList();
    }

    @Test
    void timersEqualASortedSetThroughSnapshotsAndRestores() {
        Random random = new Random(1);
        NavigableSet<ScheduledTimer> plain = new TreeSet<>();
        try (StoredReplica replica = new StoredReplica(data)) {
            EntityMap state = replica.files.empty().merged();
            EntityMap read = state;
            for (int n = 0; n < 2_000; n++) {
                ScheduledTimer fresh =
                        new ScheduledTimer(
                                id(0) + "#é€".substring(0, 1 + n % 3) + n,
                                random.nextInt(300),
                                n % 2);
                boolean fires = random.nextBoolean();
                ScheduledTimer old = plain.ceiling(fires ? START : fresh);
                List<ScheduledTimer> removed =
                        old != null && random.nextInt(3) == 0 ? List.of(old) : List.of();
                List<ScheduledTimer> added =
                        random.nextInt(n < 1_000 ? 2 : 20) == 0 ? List.of(fresh) : List.of();
                state = changed(state, fires && !removed.isEmpty(), removed, added);
                removed.forEach(plain::remove);
                plain.addAll(added);
                if (random.nextInt(100) == 0) {
                    replica.snapshot(state);
                    state = replica.restart();
                    read = state;
                    assertThat(state.timersFrom(fresh).toList())
                            .isEqualTo(List.copyOf(plain.tailSet(fresh)));
                }
                // As on a leader, the state changes while its timers are read.
                if (random.nextInt(20) == 0) read = state.withMoreTimers();
                if (random.nextInt(20) == 0) state = state.withTimersOf(read).orElseThrow();

                TimerWindow window = state.timers().window();
                assertThat(List.copyOf(window.timers()))
                        .isEqualTo(List.copyOf(plain.headSet(window.horizon())));
                assertThat(state.timers().all().count()).isEqualTo(plain.size());
            }
            assertThat(state.from("")).toIterable().map(Map.Entry::getKey).containsExactly(id(0));
        }
    }

    @Test
    void aReadThatASnapshotHasOvertakenIsDropped() {
        List<ScheduledTimer> all = timers(2);
        try (StoredReplica replica = new StoredReplica(data)) {
            EntityMap read = changed(replica.files.empty().merged(), false, List.of(), all);
            replica.snapshot(changed(read, false, all.subList(1, 2), List.of()));

            assertThat(replica.restart().withTimersOf(read)).isEmpty();
        }
    }

    @Test
    void theWindowIsBoundedAndYieldsAllTimersInOrder() {
        List<ScheduledTimer> all = timers(5_000);
        EntityMap state = changed(EntityMap.empty().merged(), false, List.of(), all);

        for (ScheduledTimer each : all) {
            if (state.timers().window().timers().isEmpty()) state = state.withMoreTimers();
            assertThat(state.timers().window().timers().size()).isBetween(1, 2_048);
            assertThat(state.timers().window().next()).isEqualTo(each);
            state = changed(state, true, List.of(each), List.of());
        }

        assertThat(state.timers()).isEqualTo(StoredTimers.NONE);
    }

    @Test
    void aReadOverManyDeletionsEndsEarlyAndTheNextOneContinues() {
        List<ScheduledTimer> all = timers(40_000);
        EntityMap state = changed(EntityMap.empty().merged(), false, List.of(), all);
        state = changed(state, false, all.subList(0, 39_999), List.of()).withMoreTimers();

        assertThat(state.timers().window().timers()).isEmpty();
        assertThat(state.withMoreTimers().timers().window().timers())
                .containsExactly(all.get(39_999));
    }

    /** The decisions differ in their last change, in their first, or only in the freed bytes. */
    @Test
    void aRejectedDecisionWithSeveralChangesLeavesNoTrace() {
        List<ScheduledTimer> all = timers(4);
        Set<String> digests = new HashSet<>();
        for (boolean rejects : List.of(false, true)) {
            try (StoredReplica replica = new StoredReplica(data.resolve("rejects-" + rejects))) {
                EntityMap before =
                        changed(
                                replica.files.empty().merged(),
                                false,
                                List.of(),
                                all.subList(0, 1));
                if (rejects) {
                    filled(
                            before.with(
                                    id(0),
                                    new byte[1],
                                    new SideChanges(9, false, List.of(), all.subList(1, 3))),
                            5,
                            8,
                            1);
                    filled(changed(before, false, List.of(), all.subList(1, 4)), 5, 8, 1);
                    changed(before, true, all.subList(0, 1), all.subList(3, 4));
                }
                EntityMap after =
                        filled(changed(before, false, List.of(), all.subList(1, 3)), 1, 3, 1);

                assertThat(after.timersFrom(START)).isEqualTo(all.subList(0, 3));
                assertThat(after.get(id(5))).isNull();
                digests.add(replica.snapshot(after).digest());
            }
        }
        assertThat(digests).hasSize(1);
    }

    @Test
    void aTimersEntryKeepsItsBytes() {
        EntityMap state =
                EntityMap.empty()
                        .merged()
                        .with(
                                "k/a",
                                null,
                                new SideChanges(
                                        0,
                                        false,
                                        List.of(),
                                        List.of(new ScheduledTimer("k/a#t", 258, 3))));

        assertThat(state.records())
                .toIterable()
                .map(HEX::formatHex)
                .last()
                .isEqualTo("0e04" + "00" + "0000000000000102" + "6b2f612374" + "00000003");
    }

    @Test
    void anEventWithSideChangesKeepsItsBytes() {
        SideChanges side =
                new SideChanges(
                        258,
                        true,
                        List.of(new ScheduledTimer("k/a#f", 1), new ScheduledTimer("k/a#%23", 2)),
                        List.of(new ScheduledTimer("k/a#a", 3), new ScheduledTimer("k/a#p", 4, 5)));
        String inFormat4 = "0150" + "036b2f61" + "0107" + "0108";
        String bytes =
                inFormat4
                        + "35"
                        + "0400000102"
                        + "0a46000000000000000166"
                        + "0a52000000000000000223"
                        + "0a41000000000000000361"
                        + "0e5000000000000000040000000570";

        assertThat(event(SideChanges.NONE)).isEqualTo(inFormat4);
        assertThat(event(side)).isEqualTo(bytes);
        assertThat(EntityEvent.CODEC.decode(HEX.parseHex(bytes)).side()).isEqualTo(side);
    }

    private static String event(SideChanges side) {
        return HEX.formatHex(
                EntityEvent.CODEC.encode(
                        new EntityEvent(
                                "k/a",
                                new byte[] {7},
                                EntityEvent.Write.PUT,
                                new byte[] {8},
                                side)));
    }

    @Test
    void anEntityWithBothKindsOfTimersKeepsItsBytes() throws Exception {
        String bytes = "027b7d" + "0168" + "0aff000000000000010273";

        StoredEntity entity = StoredEntity.of(HEX.parseHex(bytes));

        assertThat(entity.state()).asString(StandardCharsets.UTF_8).isEqualTo("{}");
        assertThat(entity.timers()).isEqualTo(Map.of("h", StoredEntity.IN_HEAP, "s", 258L));
        Method encoding = StoredEntity.class.getDeclaredMethod("value");
        assertThat(HEX.formatHex((byte[]) ReflectionSupport.invokeMethod(encoding, entity)))
                .isEqualTo(bytes);
    }
}
