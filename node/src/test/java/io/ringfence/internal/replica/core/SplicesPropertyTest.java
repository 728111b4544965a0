package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.Context;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.entities.Ledger;
import io.ringfence.entities.Ledger.Action;
import io.ringfence.entities.Ledger.Edit;
import io.ringfence.entity.internal.EntityQuery;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityEvent.Write;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.entity.EntityStorage;
import io.ringfence.internal.replica.entity.StoredEntity;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.Splice;
import io.ringfence.internal.replica.entity.store.StoredReplica;
import io.ringfence.internal.replica.state.DeferredChange;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.effects.Subscription;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every reader of every replica gets the bytes of encoding the whole state. The replicas lag, take
 * their snapshots at different entries, restart, and install snapshots, while leaders lose
 * decisions and epochs, and the release changes.
 */
class SplicesPropertyTest {
    private static final int STEPS = 500;
    private static final List<String> KEYS = List.of("a", "b", "c");
    private static final String WATCHED = "ledger/a";
    private static final FeedDemand COUNTING =
            FeedDemand.NONE.of(List.of(Subscription.keeping("ledger", 1)), Feed.NONE);
    private static final Context CONTEXT = new Context(EntryId.of(1, 1), 0, 1, 0, Map.of());

    private enum Mutant {
        NONE,
        /** A snapshot replaces the files that the changes for watches need. */
        INCOMPLETE_CHANGES,
        /** The leader continues from a decision that it has rejected. */
        KEEPS_REJECTED
    }

    /**
     * @param event empty for a purge
     * @param states the expected ones after the entry, by id
     */
    private record Logged(Optional<Payload> event, Map<String, String> states) {
        Optional<EntityEvent> decoded() {
            return event.map(bytes -> EntityEvent.CODEC.decode(bytes.toByteArray()));
        }
    }

    @TempDir private Path data;
    private final List<Replica> replicas = new ArrayList<>();
    private final List<Logged> log =
            new ArrayList<>(List.of(new Logged(Optional.empty(), Map.of())));
    private Mutant mutant;
    private Random random;
    private Ledger<?> release;
    private EventSourcedMachine<EntityMap, Object, EntityEvent, EntityReply> machine;
    private Replica leader;
    private EntityMap ahead;
    private int committed;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void allReadersHaveTheBytesOfTheWholeState(long seed) throws InterruptedException {
        run(seed, Mutant.NONE);

        assertThat(log.stream().flatMap(each -> each.decoded().stream()).map(EntityEvent::write))
                .contains(Write.PUT, Write.SPLICE, Write.SPLICE_TIMERS, Write.DELETE);
    }

    @Test
    void aWatchFailsIfASnapshotLeavesItsChangesDeferred() {
        assertThatThrownBy(() -> run(1, Mutant.INCOMPLETE_CHANGES))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("ChangesGone");
    }

    @Test
    void aSpliceAfterAnotherHistoryIsNotApplied() {
        assertThatThrownBy(() -> run(1, Mutant.KEEPS_REJECTED))
                .isInstanceOf(StateUnavailable.class)
                .hasMessageContaining("does not fit");
    }

    private void run(long seed, Mutant faulty) throws InterruptedException {
        random = new Random(seed);
        mutant = faulty;
        start(new Ledger.First());
        for (int i = 0; i < 3; i++) replicas.add(new Replica(data.resolve("r" + i)));
        try {
            elect(replicas.get(0));
            for (int step = 0; step < STEPS; step++) {
                if (step == STEPS * 2 / 3) start(new Ledger.Second());
                step(replicas.get(random.nextInt(replicas.size())));
            }
            committed = log.size() - 1;
            for (Replica each : replicas) {
                each.applyUpTo(committed);
                each.snapshot();
                each.read();
                each.watch();
            }
            assertThat(replicas.stream().map(each -> each.disk.newest.digest()).distinct())
                    .hasSize(1);
        } finally {
            replicas.forEach(each -> each.disk.close());
        }
    }

    private void start(Ledger<?> next) {
        release = next;
        machine = new EventSourcedMachine<>(EntityMachine.of(List.of(next)));
    }

    private void step(Replica any) throws InterruptedException {
        int chance = random.nextInt(100);
        if (chance < 65) decide();
        else if (chance < 83) commit(any);
        else if (chance < 88) any.read();
        else if (chance < 90) any.watch();
        else if (chance < 95) any.snapshot();
        else if (chance < 96) any.restart();
        else if (chance < 97) any.install(leader);
        else if (chance < 99) elect(any);
        else purge();
    }

    private void commit(Replica applying) {
        committed = Math.max(committed, log.size() - 3);
        applying.applyUpTo(committed);
    }

    /** The entries that were not committed are lost. */
    private void elect(Replica next) {
        log.subList(committed + 1, log.size()).clear();
        next.applyUpTo(committed);
        leader = next;
        ahead = next.state;
    }

    private void purge() {
        ahead = ahead.merged();
        log.add(new Logged(Optional.empty(), log.get(log.size() - 1).states()));
    }

    private static Action action(int chance) {
        if (chance == 0) return Action.DELETE;
        if (chance < 30) return Action.CHANGE;
        return chance % 2 == 0 ? Action.CHANGE_AND_SCHEDULE : Action.SCHEDULE;
    }

    private void decide() {
        Action action = action(random.nextInt(40));
        Edit edit = new Edit(KEYS.get(random.nextInt(KEYS.size())), action, random.nextLong());
        var decision =
                machine.decide(ahead.logging(true, COUNTING), CONTEXT, edit, machine.guard(false));
        boolean rejected = random.nextInt(10) == 0;
        if (!rejected || mutant == Mutant.KEEPS_REJECTED) ahead = decision.after();
        if (rejected || decision.events().isEmpty()) return;

        String id = "ledger/" + edit.key();
        Map<String, String> states = new HashMap<>(log.get(log.size() - 1).states());
        if (action == Action.DELETE) states.remove(id);
        else if (action != Action.SCHEDULE) {
            states.put(id, whole(Kind.of(release), id, states.getOrDefault(id, ""), edit.seed()));
        }
        log.add(new Logged(Optional.of(decision.events().get(0)), states));
    }

    private static <S> String whole(Kind<S, ?, Long, ?> kind, String id, String state, long seed) {
        S after = kind.entity().apply(kind.state(id, Frames.bytes(state)), seed);
        return Frames.text(kind.states().write(id, after, kind.states().last()));
    }

    private static String stateOf(byte[] value) {
        return Frames.text(StoredEntity.of(value).state());
    }

    private final class Replica {
        private final StoredReplica disk;
        private final ChangeHistory<EntityReply> changes =
                new ChangeHistory<>(machine.codec(), 1 << 20, () -> Long.MAX_VALUE);
        private final Semaphore loaded = new Semaphore(0);
        private EntityMap state;
        private int applied;
        private int snapshot;

        /** The last entry that the watch has seen. */
        private int watched;

        Replica(Path directory) {
            disk = new StoredReplica(directory);
            state = disk.files.empty();
        }

        void applyUpTo(int index) {
            while (applied < index) {
                Optional<EntityEvent> event = log.get(++applied).decoded();
                if (event.isPresent()) apply(List.of(event.get()));
                else state = state.merged();
            }
            if (applied > 0) changes.publishUpTo(EntryId.of(1, applied));
        }

        private void apply(List<EntityEvent> events) {
            EntityMap before = state;
            state = machine.fold(before, events);
            EntryId at = EntryId.of(1, applied);
            Optional<DeferredChange<EntityReply>> deferred =
                    new EntityStorage(disk.files).deferredChange(events, state);
            if (deferred.isPresent()) changes.addDeferred(at, deferred.get(), Replica::fail);
            else {
                changes.add(
                        at,
                        () -> machine.definition().change(before, CONTEXT, events, state),
                        Replica::fail);
            }
        }

        private static void fail(Throwable cause) {
            throw new AssertionError(cause);
        }

        void snapshot() {
            if (applied == snapshot) return;
            if (mutant != Mutant.INCOMPLETE_CHANGES) changes.completeUpTo(Index.of(applied));
            disk.snapshot(state);
            snapshot = applied;
        }

        void restart() {
            if (snapshot > 0) resume(disk.restart());
        }

        void install(Replica source) {
            if (source.snapshot <= applied) return;
            disk.receive(source.disk);
            snapshot = source.snapshot;
            resume(disk.install(source.disk.newest));
        }

        private void resume(EntityMap restored) {
            state = restored;
            applied = snapshot;
            watched = snapshot;
            changes.restartAfter(EntryId.of(1, snapshot));
            if (equals(leader)) elect(this);
        }

        /** As queries, scans and tables do. */
        void read() {
            Map<String, String> expected = log.get(applied).states();
            for (String key : KEYS) {
                String id = "ledger/" + key;
                assertThat(stateOf(state.get(id))).isEqualTo(expected.getOrDefault(id, ""));
                assertThat(StoredEntity.of(state.get(id)).sequence()).isEqualTo(eventsOf(id));
                assertThat(state.valueBytes(id))
                        .isEqualTo(state.get(id) == null ? 0 : state.get(id).length);
            }

            Map<String, String> scanned = new HashMap<>();
            state.from("").forEachRemaining(e -> scanned.put(e.getKey(), stateOf(e.getValue())));
            scanned.values().removeIf(String::isEmpty);
            assertThat(scanned).isEqualTo(expected);

            for (int index = Math.max(1, snapshot - 20); index <= applied; index++) {
                readAsATable(index);
            }
        }

        private long eventsOf(String id) {
            return log.subList(0, applied + 1).stream()
                    .flatMap(each -> each.decoded().stream())
                    .filter(event -> event.hasEvent() && event.id().equals(id))
                    .count();
        }

        /** Only a state that the snapshot has replaced may be missing. */
        private void readAsATable(int index) {
            EntityEvent event = log.get(index).decoded().orElse(null);
            if (event == null || event.write() != Write.SPLICE) return;
            String expected = log.get(index).states().get(event.id());
            Optional<String> found =
                    state.stateAfter(event.id(), new Splice(event.value())).map(Frames::text);
            boolean replaced =
                    index < snapshot
                            && !expected.equals(log.get(snapshot).states().get(event.id()));
            if (found.isPresent() || !replaced) assertThat(found).contains(expected);
        }

        void watch() throws InterruptedException {
            for (int index = watched + 1; index <= applied; index++) {
                EntityEvent event = log.get(index).decoded().orElse(null);
                if (event == null || !event.id().equals(WATCHED)) continue;
                if (event.write() == Write.TIMERS || event.write() == Write.SPLICE_TIMERS) continue;
                Change<Payload> change = changeFrom(watched + 1);
                var seen =
                        (EntityReply.State)
                                machine.codec().decodeReply(change.what().toByteArray());
                assertThat(change.at().index().value()).isEqualTo(index);
                assertThat(Frames.text(seen.json()))
                        .isEqualTo(log.get(index).states().getOrDefault(WATCHED, ""));
                watched = index;
            }
        }

        private Change<Payload> changeFrom(int index) throws InterruptedException {
            PendingWatch watch =
                    new PendingChanges<>(
                            changes,
                            machine.watched(EntityQuery.Follow.of(List.of(WATCHED))),
                            new WatchFormat.ChangesWatch(Payload.EMPTY, Index.of(index)));
            changes.reader(loaded::release);
            Optional<Outcome<Payload>> outcome = watch.poll();
            for (; outcome.isEmpty(); outcome = watch.poll()) {
                assertThat(loaded.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            }
            assertThat(outcome.get()).isInstanceOf(Outcome.Done.class);
            Changes<Payload> received =
                    WatchFormat.changes(((Outcome.Done<Payload>) outcome.get()).result());
            return received.changes().get(0);
        }
    }
}
