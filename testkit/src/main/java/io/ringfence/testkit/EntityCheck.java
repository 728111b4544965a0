package io.ringfence.testkit;

import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.entity.Entity;
import io.ringfence.internal.replica.entity.EntityMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Checks the kinds of {@link Entity} of one group together:
 *
 * <pre>{@code
 * MachineCheck.ofEntities(Account::new, Transfer::new)
 *         .commands(BankTest::any)
 *         .invariant(all -> all.states(Account.class).values().stream().allMatch(State::isCovered))
 *         .run();
 * }</pre>
 *
 * <p>The check runs the generated commands in one and in several partitions. It delays and reorders
 * the messages, and fires timers in between. It then varies the commands and the messages field by
 * field, as {@link MachineCheck} does. It fails if
 *
 * <ul>
 *   <li>a command, an event, a reply or a state is not read back from its JSON;
 *   <li>an entity sends a command that no kind takes, a message throws, or messages never end;
 *   <li>{@code onTimer} is missing, throws for a timer that the entity has scheduled, or acts on a
 *       name that it has not;
 *   <li>an entity returns null, or throws a {@link NullPointerException} or an {@link Error};
 *   <li>a node would reject a generated command, its decision or its entity as too large;
 *   <li>an {@link #invariant} is broken.
 * </ul>
 *
 * <p>It compares no replicas, because only the leader computes an entity's state. Immutable.
 */
public final class EntityCheck {
    private final EntityMachine machine;
    private final Optional<Generators<Object>> clients;
    private final Predicate<EntityRun> invariant;
    private final int seeds;
    private final Optional<HistoryFolder> history;
    private final Optional<List<Class<?>>> exempt;

    EntityCheck(EntityMachine machine) {
        this(
                machine,
                Optional.empty(),
                all -> true,
                MachineCheck.DEFAULT_SEEDS,
                Optional.empty(),
                Optional.empty());
    }

    private EntityCheck(
            EntityMachine machine,
            Optional<Generators<Object>> clients,
            Predicate<EntityRun> invariant,
            int seeds,
            Optional<HistoryFolder> history,
            Optional<List<Class<?>>> exempt) {
        this.machine = machine;
        this.clients = clients;
        this.invariant = invariant;
        this.seeds = seeds;
        this.history = history;
        this.exempt = exempt;
    }

    /**
     * Returns a check with this generator of the clients' commands, for entities of any kind. The
     * same random numbers must give an equal command.
     */
    public EntityCheck commands(Function<RandomGenerator, ?> commands) {
        return commands((all, random) -> commands.apply(random));
    }

    /**
     * Like {@link #commands(Function)}, for a generator that reads the run, and leaves it as it is.
     */
    public EntityCheck commands(BiFunction<EntityRun, RandomGenerator, ?> commands) {
        Generators<Object> generator =
                new Generators<>(
                        (all, random) -> commands.apply((EntityRun) all, random),
                        true,
                        Optional.empty());
        return new EntityCheck(machine, Optional.of(generator), invariant, seeds, history, exempt);
    }

    /**
     * Returns a check that also tests this invariant, at times when no message is in flight.
     *
     * @param holds must only read the run. It may also throw an {@link AssertionError}
     */
    public EntityCheck invariant(Predicate<EntityRun> holds) {
        return new EntityCheck(machine, clients, invariant.and(holds), seeds, history, exempt);
    }

    /** See {@link MachineCheck#seeds}. */
    public EntityCheck seeds(int count) {
        return new EntityCheck(machine, clients, invariant, count, history, exempt);
    }

    /** See {@link MachineCheck#requireAllKinds}. */
    public EntityCheck requireAllKinds(Class<?>... except) {
        return new EntityCheck(
                machine, clients, invariant, seeds, history, Optional.of(List.of(except)));
    }

    /**
     * Returns a check that also compares this release with all earlier ones, because an idle entity
     * keeps the JSON of the release that last wrote it. The check fails if a node would refuse this
     * release, if a recorded state is unreadable or is read as another value, or if a recorded
     * command has another key. A release may add kinds, and may change its rules.
     *
     * <p>A run appends to {@code entities-values.jsonl} when values use new names or the version
     * has risen, and updates {@code entities-types.txt}. Commit both files, as for {@link
     * MachineCheck#history}.
     *
     * @param directory one for each group of entities
     */
    public EntityCheck history(Path directory) {
        return history(HistoryFolder.of(directory));
    }

    EntityCheck history(HistoryFolder folder) {
        return new EntityCheck(machine, clients, invariant, seeds, Optional.of(folder), exempt);
    }

    /**
     * Runs the check in this JVM. It has the system properties of {@link MachineCheck#run}.
     *
     * @throws AssertionError if a property is violated
     */
    public void run() {
        if (clients.isEmpty()) throw new IllegalStateException("call commands(...) before run()");
        Class<?> test =
                StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).getCallerClass();
        try {
            check(new EntitySimulation(machine, clients.get(), invariant));
        } catch (Violation e) {
            throw new AssertionError(e.failureMessage(test), e);
        }
    }

    private void check(EntitySimulation simulation) {
        List<String> problems = machine.problems();
        if (!problems.isEmpty()) throw Violation.ofTypes(problems);
        Optional<EntityHistory> earlier = history.map(folder -> new EntityHistory(folder, machine));
        earlier.ifPresent(EntityHistory::replay);
        long only = Long.getLong(MachineCheck.SEED, 0);
        long last = only > 0 ? only : Long.getLong(MachineCheck.SEEDS, seeds);
        Coverage coverage = new Coverage();
        for (long seed = Math.max(1, only); seed <= last; seed++) {
            EntitySimulation.Reached reached = simulation.check(seed, coverage);
            earlier.ifPresent(each -> each.add(reached));
        }
        // One seed is a replay, and need not reach everything.
        if (only == 0) coverage.report(new EventSourcedMachine<>(machine), exempt);
        earlier.ifPresent(EntityHistory::record);
    }
}
