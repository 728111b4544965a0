package io.ringfence.testkit;

import com.fasterxml.jackson.databind.JavaType;
import io.ringfence.api.Context;
import io.ringfence.api.StateMachine;
import io.ringfence.protocol.EntryId;
import io.ringfence.testkit.Steps.Replicas;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.stream.LongStream;

/**
 * Runs the variants of one seed's commands and queries. Each variant starts from the state that the
 * generated commands produce, so that one extreme value does not cause the next to be rejected.
 */
final class VariedCheck<S, C, R> {
    private static final int GENERATED_COMMANDS = 30;

    /** Commands with more variants get a random selection, which differs from seed to seed. */
    private static final int VARIANTS_MAX = 400;

    /** Above the epochs of the simulation, so that no entry id is used twice. */
    private static final long EPOCH = 1_000;

    private static final long START_MILLIS = 1_767_225_600_000L;

    private final StateMachine<S, C, R> machine;
    private final Generators<C> clients;
    private final long seed;
    private final Steps<S, C, R> steps;
    private final JavaType commandType;
    private final Random random;
    private long entries;

    /** Read by the thread that waits for this check. */
    private volatile Progress progress;

    /** The current entry, and a description of the current input for messages. */
    record Progress(LogEntry at, String input) {}

    VariedCheck(StateMachine<S, C, R> machine, Generators<C> clients, long seed) {
        this.machine = machine;
        this.clients = clients;
        this.seed = seed;
        this.random = new Random(seed);
        this.steps = new Steps<>(machine);
        this.commandType = DeclaredTypes.commands(machine);
        this.progress = new Progress(entry(), "generated commands");
    }

    Progress progress() {
        return progress;
    }

    void run() {
        try {
            check();
        } catch (Violation e) {
            throw e.with(progress.input);
        }
    }

    private void check() {
        Replicas<S> empty = steps.empty(next());
        Replicas<S> state = empty;
        List<C> commands = new ArrayList<>();
        for (long number = 1; number <= GENERATED_COMMANDS; number++) {
            C command = clients.command(state.live(), seed, number);
            commands.add(command);
            state = steps.submit(state, next(), command);
        }
        if (clients.usesState()) {
            // The variants start from this state, which may have outdated the earlier commands.
            S last = state.live();
            commands.addAll(0, numbers().mapToObj(n -> clients.command(last, seed, n)).toList());
        }
        List<C> queries = numbers().boxed().flatMap(n -> clients.query(seed, n).stream()).toList();
        List<C> generated = new ArrayList<>(commands);
        generated.addAll(queries);
        Samples samples = new Samples(generated);
        List<C> kinds = new ArrayList<>(commands);
        for (Object sample : samples.ofEachSubtype(commandType)) kinds.add(cast(sample));
        kinds = oneOfEachKind(kinds);
        queries = oneOfEachKind(queries);
        for (C kind : kinds) {
            List<Variant> variants = variants(kind, samples);
            for (Variant variant : variants) checkVariant(state, variant, kinds, queries);
            for (List<Variant> colliding : collidingByPath(variants)) {
                checkOrder(empty, colliding, kinds);
                checkOrder(state, colliding, kinds);
            }
        }
        for (C query : queries) {
            for (Variant variant : variants(query, samples)) {
                begin("varied query: " + variant.description());
                steps.query(state, next(), cast(variant.value()));
            }
        }
    }

    /** Submits the variant twice, for sums that overflow, then others that may read its value. */
    private void checkVariant(Replicas<S> start, Variant variant, List<C> kinds, List<C> queries) {
        begin("varied command: " + variant.description());
        C command = cast(variant.value());
        Replicas<S> state = steps.submit(start, next(), command);
        if (state.digest().equals(start.digest())) return;
        // A null in the state may cause a NullPointerException for any command that follows.
        if (Shape.containsNull(command)) return;
        state = submitAll(state, List.of(command, kinds.get(random.nextInt(kinds.size()))));
        for (C query : queries) steps.query(state, next(), query);
    }

    /** Fills one hash bucket in both orders, of which a snapshot restores at most one. */
    private void checkOrder(Replicas<S> start, List<Variant> colliding, List<C> kinds) {
        for (List<Variant> order : List.of(colliding, Variants.reversed(colliding))) {
            List<String> descriptions = order.stream().map(Variant::description).toList();
            begin("varied commands: " + String.join(", then ", descriptions));
            Replicas<S> state = start;
            for (Variant variant : order) {
                state = steps.submit(state, next(), cast(variant.value()));
            }
            for (C kind : kinds) steps.submit(state, next(), kind);
        }
    }

    private Replicas<S> submitAll(Replicas<S> start, List<C> commands) {
        Replicas<S> state = start;
        for (C command : commands) state = steps.submit(state, next(), command);
        return state;
    }

    /** The command itself comes first: the generator may never have produced its kind. */
    private List<Variant> variants(C command, Samples samples) {
        List<Variant> variants = new ArrayList<>(Variants.of(command, commandType, samples));
        if (variants.size() > VARIANTS_MAX) {
            Collections.shuffle(variants, random);
            variants.subList(VARIANTS_MAX, variants.size()).clear();
        }
        variants.add(0, Variant.of(command));
        return variants;
    }

    private static List<List<Variant>> collidingByPath(List<Variant> variants) {
        Map<String, List<Variant>> byPath = new LinkedHashMap<>();
        for (Variant variant : variants) {
            if (!variant.colliding()) continue;
            byPath.computeIfAbsent(variant.path(), path -> new ArrayList<>()).add(variant);
        }
        return List.copyOf(byPath.values());
    }

    private static <C> List<C> oneOfEachKind(List<C> commands) {
        Map<Class<?>, C> byKind = new LinkedHashMap<>();
        for (C command : commands) byKind.putIfAbsent(command.getClass(), command);
        return List.copyOf(byKind.values());
    }

    private static LongStream numbers() {
        return LongStream.rangeClosed(1, GENERATED_COMMANDS);
    }

    private void begin(String input) {
        progress = new Progress(progress.at, input);
    }

    private LogEntry next() {
        if (Thread.currentThread().isInterrupted()) throw new CancellationException();
        LogEntry entry = entry();
        progress = new Progress(entry, progress.input);
        return entry;
    }

    private LogEntry entry() {
        entries++;
        Context context =
                new Context(
                        EntryId.of(EPOCH, entries),
                        START_MILLIS + entries,
                        machine.version(),
                        START_MILLIS + entries,
                        Map.of());
        return new LogEntry(seed, entries, context, LogEntry.NO_BYTES, LogEntry.NO_BYTES);
    }

    @SuppressWarnings("unchecked") // variants and samples are created for the type of the commands
    private C cast(Object command) {
        return (C) command;
    }
}
