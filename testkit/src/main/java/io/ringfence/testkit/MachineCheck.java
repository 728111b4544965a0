package io.ringfence.testkit;

import io.ringfence.api.Partitioned;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.TypeCheck;
import io.ringfence.api.internal.codec.JacksonVersion;
import io.ringfence.entity.Entity;
import io.ringfence.internal.replica.entity.EntityMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Checks that a state machine can be replicated safely, in one line of a test:
 *
 * <pre>{@code
 * @Test
 * void theCounterMayBeReplicated() {
 *     MachineCheck.of(CounterMachine::new).commands(random -> new Add(random.nextInt(100))).run();
 * }
 * }</pre>
 *
 * <p>The check simulates groups with the real protocol, with crashes, partitions, lost messages,
 * wiped disks, snapshots and steps of the clock. Each replica has its own instance of the state
 * machine. The check verifies that
 *
 * <ul>
 *   <li>commands, replies and states are decoded as they were encoded;
 *   <li>the same commands result in the same state and replies on every replica, at a later time,
 *       and in separate JVMs with other hash codes, locale, time zone and charset;
 *   <li>a state that was restored from a snapshot, at any entry, behaves like the original;
 *   <li>neither a command, nor one that fails, nor a query changes the state it was given, and
 *       nothing is kept outside of the state.
 * </ul>
 *
 * <p>An {@link io.ringfence.api.EventSourced} state machine decides on each command once, as it
 * does on a leader, and may read a clock for that. The checks above then apply to its events. Its
 * timers fire too: the clock jumps to the next one now and then, and the check fails if {@code
 * onTimer} throws.
 *
 * <p>A {@link Partitioned} state machine also runs in one and in several partitions, with delayed
 * and reordered messages. The check fails if a message throws, if messages never end, or if the
 * {@link #invariant} is broken.
 *
 * <p>The generator need not produce unusual values. The check first reports types that the JSON
 * codecs cannot handle. It then varies the generated commands and queries field by field: long,
 * empty and non-ASCII strings, lone surrogates, extreme numbers, NaN, nanoseconds, empty and
 * reordered collections, keys with equal hash codes, null, each enum constant and each permitted
 * subtype. It varies records, and classes with a constructor that takes all fields in order. A
 * constructor, an encoder, {@code decide} or {@code apply} may reject such a value with an
 * exception. The check fails when
 *
 * <ul>
 *   <li>the bytes of a command, event or reply decode to another value, or not at all;
 *   <li>an accepted state cannot be restored from a snapshot, or behaves differently afterwards;
 *   <li>the state machine returns null, throws a {@link NullPointerException} or an {@link Error},
 *       or uses 30 seconds of CPU time for one command.
 * </ul>
 *
 * <p>A command with a null field may be rejected by a {@code NullPointerException}, and a codec may
 * replace the null. Varied commands are never written to a {@link #history}.
 *
 * <p>Replicas are compared by the digests of their snapshots, as in a real group. A decoded value
 * is compared with the original field by field, including the order of ordered collections.
 * Immutable.
 *
 * @param <S> state
 * @param <C> commands and queries
 * @param <R> replies
 */
public final class MachineCheck<S, C, R> {
    /** The system property with the one seed to run. */
    static final String SEED = "ringfence.seed";

    /** The system property with the number of seeds to run. */
    static final String SEEDS = "ringfence.seeds";

    static final int DEFAULT_SEEDS = 10;

    private final Function<Generators<C>, CheckSuite<C>> machine;
    private final Generators<C> clients;
    private final int seeds;
    private final Optional<HistoryFolder> history;

    /** The kinds that need not be reached; empty if a gap is only reported. */
    private final Optional<List<Class<?>>> exempt;

    private final Optional<Predicate<List<S>>> invariant;

    private MachineCheck(
            Function<Generators<C>, CheckSuite<C>> machine,
            Generators<C> clients,
            int seeds,
            Optional<HistoryFolder> history,
            Optional<List<Class<?>>> exempt,
            Optional<Predicate<List<S>>> invariant) {
        this.invariant = invariant;
        this.exempt = exempt;
        this.machine = machine;
        this.clients = clients;
        this.seeds = seeds;
        this.history = history;
    }

    /**
     * Starts a check. Continue with {@link Draft#commands}.
     *
     * @param source preferably a reference to a constructor or a static method, because other JVMs
     *     call it too
     */
    public static <S, C, R> Draft<S, C, R> of(MachineSource<S, C, R> source) {
        return draft(clients -> new CommandCheckSuite<>(source, clients));
    }

    /**
     * Starts a check of an {@link io.ringfence.api.EventSourced} state machine.
     *
     * @param source exactly one, preferably a method reference. If the class has several
     *     constructors, the compiler needs {@code () -> new Shop()}
     */
    // Varargs, because javac considers such a method last. Otherwise a reference to one of several
    // constructors of a StateMachine would be ambiguous.
    @SafeVarargs
    public static <S, C, E, R> Draft<S, C, R> of(EventSourcedSource<S, C, E, R>... source) {
        if (source.length != 1) throw new IllegalArgumentException("one state machine at a time");
        EventSourcedSource<S, C, E, R> only = source[0];
        return draft(clients -> new EventCheckSuite<>(only, clients));
    }

    /**
     * Starts a check of the kinds of entity of one group. Continue with {@link
     * EntityCheck#commands}.
     */
    @SafeVarargs
    public static EntityCheck ofEntities(Supplier<? extends Entity<?, ?, ?, ?>>... kinds) {
        List<Entity<?, ?, ?, ?>> all = new ArrayList<>();
        for (Supplier<? extends Entity<?, ?, ?, ?>> kind : kinds) all.add(kind.get());
        return new EntityCheck(EntityMachine.of(all));
    }

    private static <S, C, R> Draft<S, C, R> draft(Function<Generators<C>, CheckSuite<C>> machine) {
        JacksonVersion.check();
        return commands ->
                new MachineCheck<>(
                        machine,
                        new Generators<>(commands, Optional.empty()),
                        DEFAULT_SEEDS,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
    }

    /** A check that still needs its command generator. */
    @FunctionalInterface
    public interface Draft<S, C, R> {
        /**
         * Sets the generator, which returns one command per call, and eventually every kind. It
         * must be deterministic: the same random numbers must give an equal command.
         */
        MachineCheck<S, C, R> commands(Function<RandomGenerator, C> commands);

        /**
         * Sets a generator that also gets the state that its command is applied to. It can so name
         * what exists, such as a job and the token of its lease. It must be deterministic, must
         * also work with the empty state, and must not change the state.
         */
        @SuppressWarnings("unchecked") // the check passes states of this state machine
        default MachineCheck<S, C, R> commands(BiFunction<S, RandomGenerator, C> commands) {
            Generators<C> generators =
                    new Generators<>(
                            (state, random) -> commands.apply((S) state, random),
                            true,
                            Optional.empty());
            MachineCheck<S, C, R> plain = commands(random -> null);
            return new MachineCheck<>(
                    plain.machine,
                    generators,
                    plain.seeds,
                    plain.history,
                    plain.exempt,
                    plain.invariant);
        }
    }

    /**
     * Returns a check that also runs a query after each command.
     *
     * @param queries a generator like that of {@link Draft#commands}
     */
    public MachineCheck<S, C, R> queries(Function<RandomGenerator, C> queries) {
        return new MachineCheck<>(
                machine,
                new Generators<>(clients.commands(), clients.usesState(), Optional.of(queries)),
                seeds,
                history,
                exempt,
                invariant);
    }

    /** Returns a check with this many simulation runs. The default is 10. */
    public MachineCheck<S, C, R> seeds(int count) {
        return new MachineCheck<>(machine, clients, count, history, exempt, invariant);
    }

    /**
     * Returns a check that fails unless it reaches each kind of command and event. Otherwise the
     * check only prints the missing kinds to the standard error stream.
     *
     * @param except kinds that need not be reached, such as events that only earlier releases wrote
     */
    public MachineCheck<S, C, R> requireAllKinds(Class<?>... except) {
        return new MachineCheck<>(
                machine, clients, seeds, history, Optional.of(List.of(except)), invariant);
    }

    /**
     * Returns a check of a {@link Partitioned} state machine that also tests the states of all
     * partitions, whenever no message is in flight. The generator should then return only the
     * commands of clients, and none that only decisions send.
     *
     * @param holds may also throw an {@link AssertionError}
     */
    public MachineCheck<S, C, R> invariant(Predicate<List<S>> holds) {
        return new MachineCheck<>(machine, clients, seeds, history, exempt, Optional.of(holds));
    }

    /**
     * Returns a check that also compares this release with the earlier ones:
     *
     * <pre>{@code
     * MachineCheck.of(Shop::new).commands(Shop::any).history(Path.of("src/test/history")).run();
     * }</pre>
     *
     * <p>The first run records the results of 100 commands in that directory. Commit the file.
     * Every later run applies the same commands again, and fails if one results in another state or
     * reply, or cannot be read any more. A {@link io.ringfence.api.StateMachine} has a file for
     * each {@link io.ringfence.api.StateMachine#version}, such as {@code Shop-1.jsonl}; an {@link
     * io.ringfence.api.EventSourced} one has {@code Shop-events.jsonl}, with its events.
     *
     * <p>Existing lines never change. A run appends to the file when there are new kinds of
     * commands or events, or new fields. If you rename the class, rename its files.
     *
     * <p>{@code Shop-types.txt} has the kinds, fields and constants of the default JSON. The check
     * fails if a node would refuse this release, because one of them was removed, renamed or
     * retyped. It prints the new ones, whose use waits for the rollout, and adds them to the file.
     * Recorded entries with a {@link io.ringfence.api.StateMachine#retired} name are skipped.
     *
     * <p>On a build server, where {@code CI} is set in the environment, and where the sources are
     * read-only, nothing is written: missing results fail the test.
     *
     * @param directory relative to the tests' working directory, which is the module with Maven and
     *     Gradle
     */
    public MachineCheck<S, C, R> history(Path directory) {
        return history(HistoryFolder.of(directory));
    }

    MachineCheck<S, C, R> history(HistoryFolder folder) {
        return new MachineCheck<>(machine, clients, seeds, Optional.of(folder), exempt, invariant);
    }

    /**
     * Runs the check, which takes a few seconds. It uses the calling thread, one other thread, and
     * child processes that have exited when it returns. {@code -Dringfence.seeds=1000} sets the
     * number of simulation runs, and {@code -Dringfence.seed=7} runs only that seed.
     *
     * @throws AssertionError if a property is violated. The message names the property, the seed,
     *     the entry, the difference, and how to reproduce it
     */
    public void run() {
        Class<?> test =
                StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).getCallerClass();
        try {
            check();
        } catch (Violation e) {
            throw new AssertionError(e.failureMessage(test), e);
        }
    }

    private void check() {
        long only = Long.getLong(SEED, 0);
        long last = only > 0 ? only : Long.getLong(SEEDS, seeds);
        long first = only > 0 ? only : 1;
        Coverage coverage = new Coverage();
        CheckSuite<C> suite = machine.apply(clients.reportingTo(coverage));
        List<String> problems = TypeCheck.problems(suite.machine());
        if (!problems.isEmpty()) throw Violation.ofTypes(problems);
        Optional<HistoryTypes> types = history.map(in -> new HistoryTypes(in, suite.machine()));
        types.ifPresent(HistoryTypes::requireAccepted);
        Optional<MessagesCheck<S, C, ?, R>> messages = messages(suite, coverage);
        for (long seed = first; seed <= last; seed++) {
            suite.check(seed);
            if (messages.isPresent()) messages.get().check(seed);
        }
        for (long seed = first; seed <= last; seed++) {
            Watchdog.DEFAULT.run(new VariedCheck<>(suite.machine(), clients, seed));
        }
        // One seed is a replay, and need not reach everything.
        if (only == 0) report(coverage, suite);
        suite.checkJvms();
        history.ifPresent(folder -> suite.checkHistory(folder, types.orElseThrow()));
        types.ifPresent(HistoryTypes::record);
    }

    @SuppressWarnings("unchecked") // the suite has the state machine of this check
    private Optional<MessagesCheck<S, C, ?, R>> messages(CheckSuite<C> suite, Coverage coverage) {
        if (suite.machine() instanceof EventSourcedMachine<?, ?, ?, ?> sourced
                && sourced.definition() instanceof Partitioned<?, ?, ?, ?> keyed) {
            return Optional.of(
                    new MessagesCheck<>(
                            (Partitioned<S, C, ?, R>) keyed,
                            clients,
                            (run, some) -> some,
                            run -> invariant.isEmpty() || invariant.get().test(run.states()),
                            coverage::command));
        }
        if (invariant.isEmpty()) return Optional.empty();
        throw new IllegalStateException(
                "an invariant needs a state machine that implements Partitioned");
    }

    private void report(Coverage coverage, CheckSuite<C> suite) {
        suite.events().forEach(coverage::event);
        coverage.report(suite.machine(), exempt);
    }
}
