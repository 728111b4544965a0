package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Idempotent;
import io.ringfence.entity.internal.Repair;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.entity.EntityStorage;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.SideChanges;
import io.ringfence.internal.replica.entity.store.StoredReplica;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.simulation.SimulatedGroup;
import io.ringfence.protocol.internal.simulation.SimulatedGroup.Apply;
import io.ringfence.protocol.internal.simulation.SimulatedGroup.Step;
import io.ringfence.protocol.internal.simulation.SimulatedGroup.Take;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Idempotency keys on the replicas of a simulated group, with the real entity machine and real
 * segments. Each command of the simulator stands for a batch of concurrent requests, which have no
 * session. Any replica may lead next, so each decides every batch that it applies.
 */
class IdempotencySimulationTest {
    private static final String PROPERTY =
            "a key is applied once, and every repeat gets the first reply";

    /** Further seeds run until each case has occurred. */
    private static final int SEEDS_MIN = Integer.getInteger("idempotency.seeds", 1);

    private static final int SEEDS_MAX = SEEDS_MIN + 20;

    private static final int BATCH = 24;
    private static final int ARTICLES = 8;
    private static final int KEYS = 40;

    /** A key of the stock lasts for 300 requests. */
    private static final long WINDOW_MILLIS = Duration.ofDays(1).toMillis();

    private static final long REQUEST_MILLIS = WINDOW_MILLIS / 300;
    private static final FeedDemand ACTIVE = FeedDemand.NONE.of(List.of(), Feed.NONE);
    private static final String CONFLICT = "already used for another command";
    private static final String NEGATIVE = "a negative number";

    private enum Mutant {
        NONE,
        /** Only the leader's speculative state gets the record. */
        RECORD_NOT_APPLIED,
        RECORDS_LOST_BY_SNAPSHOTS
    }

    private enum Seen {
        REPEAT_IN_THE_SAME_BATCH,
        REPEAT_IN_ANOTHER_EPOCH,
        REPEAT_AFTER_A_RESTART,
        REPEAT_AFTER_A_TRANSFER,
        CONFLICT,
        EXPIRY,
        ERASURE,
        PURGE
    }

    private record Key(String article, String text) {}

    private record First(Stock.Command command, long reply, long atMillis, EntryId entry) {}

    /** What the replica's log has promised to the clients. */
    private static final class Model {
        final Map<String, Long> items = new HashMap<>();
        final Map<Key, First> firsts = new HashMap<>();
        long nowMillis;

        Model copy() {
            Model copy = new Model();
            copy.items.putAll(items);
            copy.firsts.putAll(firsts);
            copy.nowMillis = nowMillis;
            return copy;
        }
    }

    /** A copy of a snapshot, which outlasts the replica's own. */
    private record Snapshot(StoredReplica disk, Model model) {}

    private final EventSourcedMachine<EntityMap, Object, EntityEvent, EntityReply> machine =
            new EventSourcedMachine<>(EntityMachine.of(List.of(new Stock(), new Order())));
    private final Set<Seen> seen = EnumSet.noneOf(Seen.class);
    private final List<StoredReplica> disks = new ArrayList<>();
    private final Map<EntryId, Snapshot> snapshots = new HashMap<>();
    @TempDir private Path data;
    private Mutant mutant = Mutant.NONE;
    private long seed;

    @AfterEach
    void closeTheDisks() {
        disks.forEach(StoredReplica::close);
    }

    @Test
    void aKeyIsAppliedOnceAndEveryRepeatGetsTheFirstReply() {
        runAllSeeds();

        assertThat(seen).containsExactly(Seen.values());
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aMutantIsCaught(Mutant faulty) {
        mutant = faulty;

        assertThatThrownBy(this::runAllSeeds).hasMessageContaining(PROPERTY);
    }

    private void runAllSeeds() {
        for (int run = 0;
                run < (seen.size() < Seen.values().length ? SEEDS_MAX : SEEDS_MIN);
                run++) {
            // Only even seeds take snapshots.
            seed += 2;
            snapshots.clear();
            Map<ReplicaId, Replica> replicas = new HashMap<>();
            for (Step step : SimulatedGroup.run(seed)) {
                Replica replica = replicas.computeIfAbsent(step.replica(), any -> new Replica());
                if (step instanceof Apply next) replica.apply(next);
                else if (step instanceof Take) replica.take(step.at());
                else replica.restore(step.at());
            }
        }
    }

    private StoredReplica newDisk() {
        disks.add(new StoredReplica(data.resolve("disk" + disks.size())));
        return disks.get(disks.size() - 1);
    }

    private StoredReplica copyOf(StoredReplica source) {
        StoredReplica copy = newDisk();
        copy.receive(source);
        copy.install(source.newest);
        return copy;
    }

    /** The command of a key is mostly the same. A large {@code Take} only replies. */
    private static Stock.Command command(Key key, SplittableRandom random) {
        int variant = Math.floorMod(key.hashCode(), 4) + (random.nextInt(8) == 0 ? 1 : 0);
        return switch (variant) {
            case 0 -> new Stock.Take(key.article(), Long.MAX_VALUE, "order");
            case 4 -> new Stock.Take(key.article(), -1, "order");
            default -> new Stock.Add(key.article(), variant);
        };
    }

    private final class Replica {
        private StoredReplica disk;
        private Model model;
        private EntityMap state;
        private EntityMap speculative;
        private final List<Payload> logged = new ArrayList<>();
        private EntryId at;
        private EntryId snapshot;

        /** What a repeat of a key from before the last restore counts as. */
        private Seen restoredBy;

        private long restoredMillis;

        void apply(Apply step) {
            at = step.at();
            if (at.index().value() == 1) start();
            if (step.command() == 0) return;
            SplittableRandom random = new SplittableRandom(seed << 32 | step.command());
            speculative = state;
            for (int n = 0; n < BATCH; n++) request(random);
            for (EntityEvent each : machine.decode(logged)) {
                state = machine.fold(state, List.of(mutated(each)));
            }
            logged.clear();
            if (random.nextInt(10) == 0) {
                purge(model.nowMillis);
                seen.add(Seen.PURGE);
            }
        }

        private void start() {
            disk = newDisk();
            state = disk.files.empty();
            model = new Model();
            snapshot = EntryId.ZERO;
            restoredMillis = 0;
        }

        private EntityEvent mutated(EntityEvent e) {
            if (mutant != Mutant.RECORD_NOT_APPLIED) return e;
            return new EntityEvent(e.id(), e.event(), e.write(), e.value(), SideChanges.NONE);
        }

        private void purge(long nowMillis) {
            int format = Feature.IDEMPOTENCY_KEYS.format();
            state = new EntityStorage(disk.files).purged(state, nowMillis, format);
        }

        void take(EntryId id) {
            if (mutant == Mutant.RECORDS_LOST_BY_SNAPSHOTS) purge(Long.MAX_VALUE - 1);
            disk.snapshot(state);
            snapshot = id;
            snapshots.computeIfAbsent(id, any -> new Snapshot(copyOf(disk), model.copy()));
        }

        void restore(EntryId id) {
            boolean own = id.equals(snapshot);
            if (!own) disk = copyOf(snapshots.get(id).disk());
            state = disk.restart();
            snapshot = id;
            model = snapshots.get(id).model().copy();
            restoredBy = own ? Seen.REPEAT_AFTER_A_RESTART : Seen.REPEAT_AFTER_A_TRANSFER;
            restoredMillis = model.nowMillis;
        }

        private void request(SplittableRandom random) {
            model.nowMillis += REQUEST_MILLIS;
            Key key = new Key("a" + random.nextInt(ARTICLES), "k" + random.nextInt(KEYS));
            if (random.nextInt(200) == 0) {
                erase(key.article());
                return;
            }
            Stock.Command command = command(key, random);
            assertThat(outcome(Idempotent.of(command, key.text())))
                    .as("%s: seed %d, entry %s, %s", PROPERTY, seed, at, key)
                    .matches(expected(key, command));
        }

        private void erase(String article) {
            decide(new Repair.Erase("stock/" + article));
            model.items.remove(article);
            if (model.firsts.keySet().removeIf(key -> key.article().equals(article))) {
                seen.add(Seen.ERASURE);
            }
        }

        /** A pattern. A reply is the sum of the earlier commands, so it shows a doubled one too. */
        private String expected(Key key, Stock.Command command) {
            First first = model.firsts.get(key);
            if (first != null && model.nowMillis < first.atMillis() + WINDOW_MILLIS) {
                return repeated(first, command);
            }
            if (first != null) seen.add(Seen.EXPIRY);
            if (command instanceof Stock.Take c && c.items() < 0) return ".*" + NEGATIVE + ".*";
            long added = command instanceof Stock.Add c ? c.items() : 0;
            long reply = model.items.merge(key.article(), added, Long::sum);
            model.firsts.put(key, new First(command, reply, model.nowMillis, at));
            return String.valueOf(reply);
        }

        private String repeated(First first, Stock.Command command) {
            if (!first.command().equals(command)) {
                seen.add(Seen.CONFLICT);
                return ".*" + CONFLICT + ".*";
            }
            if (first.entry().equals(at)) seen.add(Seen.REPEAT_IN_THE_SAME_BATCH);
            if (!first.entry().epoch().equals(at.epoch())) seen.add(Seen.REPEAT_IN_ANOTHER_EPOCH);
            if (first.atMillis() <= restoredMillis) seen.add(restoredBy);
            return String.valueOf(first.reply());
        }

        private String outcome(Idempotent command) {
            try {
                return ((EntityReply.Reply) decide(command)).value().toString();
            } catch (IllegalArgumentException rejection) {
                return rejection.getMessage();
            }
        }

        private EntityReply decide(Object command) {
            var decision =
                    machine.decide(
                            speculative.logging(true, ACTIVE),
                            new Context(at, model.nowMillis, 1, model.nowMillis, Map.of()),
                            command,
                            machine.guard(false));
            speculative = decision.after();
            logged.addAll(decision.events());
            return machine.codec().decodeReply(decision.reply().toByteArray());
        }
    }
}
