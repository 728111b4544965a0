package io.ringfence.testkit;

import io.ringfence.api.Context;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.simulation.SimulatedGroup;
import io.ringfence.protocol.internal.simulation.SimulatedGroup.Apply;
import io.ringfence.protocol.internal.simulation.SimulatedGroup.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * One simulation run, as steps for the state machines of its replicas. The simulator's logs are
 * short, so each of its commands is expanded into several commands of the state machine.
 *
 * @param steps the steps of all replicas, in order
 * @param entries the expanded entries, by the id of the simulator's entry
 * @param log the longest log that a replica had applied at the end
 */
record Scenario(
        long seed, List<Step> steps, Map<EntryId, List<LogEntry>> entries, List<LogEntry> log) {
    private static final int COMMANDS_EACH = 8;

    /** Shorter than a log, so that each log spans several state machine versions. */
    private static final int COMMANDS_PER_VERSION = 50;

    /** The clock is stepped forward by an hour after this many commands. */
    private static final int COMMANDS_PER_STEP = 30;

    private static final long STEP_MILLIS = 3_600_000;

    /** The runs of the default seeds, which are the same for every check in this JVM. */
    private static final Map<Long, List<Step>> RUNS = new ConcurrentHashMap<>();

    static Scenario of(long seed, ClientLog<?> commands) {
        List<Step> steps =
                seed <= MachineCheck.DEFAULT_SEEDS
                        ? RUNS.computeIfAbsent(seed, SimulatedGroup::run)
                        : SimulatedGroup.run(seed);
        Map<EntryId, List<LogEntry>> entries = new HashMap<>();
        for (Step step : steps) {
            if (!(step instanceof Apply a) || a.command() == 0) continue;
            entries.computeIfAbsent(a.at(), at -> entries(seed, a, commands));
        }
        return new Scenario(seed, steps, entries, log(steps, entries));
    }

    /** Replaces the entries of one step, and returns the state after them. */
    interface Rewriting<T> {
        T rewrite(T before, List<LogEntry> entries, List<LogEntry> replacements);
    }

    /** Returns this scenario with other entries, each made in the state after those before it. */
    <T> Scenario rewritten(Supplier<T> start, Rewriting<T> rewriting) {
        Map<EntryId, List<LogEntry>> others = new HashMap<>();
        Map<EntryId, T> after = new HashMap<>();
        Map<ReplicaId, EntryId> applied = new HashMap<>();
        for (Step step : steps) {
            EntryId last = applied.put(step.replica(), step.at());
            if (!(step instanceof Apply) || after.containsKey(step.at())) continue;
            T before = step.at().index().value() == 1 ? start.get() : after.get(last);
            List<LogEntry> replacements = new ArrayList<>();
            after.put(
                    step.at(),
                    rewriting.rewrite(
                            before, entries.getOrDefault(step.at(), List.of()), replacements));
            others.put(step.at(), replacements);
        }
        return new Scenario(seed, steps, others, log(steps, others));
    }

    private static List<LogEntry> entries(long seed, Apply step, ClientLog<?> commands) {
        long before = (step.at().index().value() - 1) * COMMANDS_EACH;
        long number = (step.command() - 1) * COMMANDS_EACH;
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 1; i <= COMMANDS_EACH; i++) {
            EntryId id = EntryId.of(step.at().epoch().value(), before + i);
            long version =
                    Math.min(commands.version(), 1 + id.index().value() / COMMANDS_PER_VERSION);
            long steady = step.entry().stampMillis();
            long steps = id.index().value() / COMMANDS_PER_STEP * STEP_MILLIS;
            Context context = new Context(id, steady + steps, (int) version, steady, Map.of());
            entries.add(commands.entry(seed, number + i, context));
        }
        return entries;
    }

    /** The entries that a replica has applied, as a linked list from the newest. */
    private record Applied(Applied before, EntryId at, long count) {
        private static final Applied NONE = new Applied(null, EntryId.ZERO, 0);
    }

    private static List<LogEntry> log(List<Step> steps, Map<EntryId, List<LogEntry>> entries) {
        Map<ReplicaId, Applied> replicas = new HashMap<>();
        Map<EntryId, Applied> snapshots = new HashMap<>();
        for (Step step : steps) {
            Applied now = replicas.getOrDefault(step.replica(), Applied.NONE);
            if (step instanceof Apply a) {
                boolean first = a.at().index().value() == 1;
                Applied before = first ? Applied.NONE : now;
                replicas.put(step.replica(), new Applied(before, a.at(), before.count + 1));
            } else if (step instanceof SimulatedGroup.Take) {
                snapshots.put(step.at(), now);
            } else if (step instanceof SimulatedGroup.Restore) {
                replicas.put(step.replica(), snapshots.get(step.at()));
            }
        }
        Applied last = Applied.NONE;
        for (Applied each : replicas.values()) if (each.count > last.count) last = each;
        Deque<List<LogEntry>> log = new ArrayDeque<>();
        for (Applied each = last; each.count > 0; each = each.before) {
            log.addFirst(entries.getOrDefault(each.at, List.of()));
        }
        return log.stream().flatMap(List::stream).toList();
    }
}
