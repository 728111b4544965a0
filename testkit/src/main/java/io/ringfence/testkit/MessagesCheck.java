package io.ringfence.testkit;

import io.ringfence.api.Partitioned;
import io.ringfence.api.internal.EventSourcedMachine.EncodingFailure;
import io.ringfence.api.internal.values.ReadBackFailure;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.entity.store.EntityMap;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Runs generated commands on the partitions of a state machine, and delays and interleaves the
 * messages that they cause.
 *
 * @param shown what the generator gets, given the run and the state of some partition
 * @param decided receives each command and each message
 */
record MessagesCheck<S, C, E, R>(
        Partitioned<S, C, E, R> machine,
        Generators<C> clients,
        BiFunction<PartitionedRun<S, C, E, R>, S, Object> shown,
        Predicate<PartitionedRun<S, C, E, R>> invariant,
        Consumer<C> decided) {
    /** With one partition all messages are in order, and with more they overtake each other. */
    private static final List<Integer> COUNTS = List.of(1, 2, 7);

    private static final int COMMANDS = 200;
    private static final int REST_EVERY = 20;
    private static final int TIMER_EVERY = 8;
    private static final int MESSAGES_MAX = 10_000;
    private static final int STEPS_SHOWN = 12;
    private static final Duration JUMP_MAX = Duration.ofDays(3_650);

    /** Returns the events of all partitions. */
    List<E> check(long seed) {
        List<E> events = new ArrayList<>();
        for (int count : COUNTS) {
            Run one = new Run(seed, count);
            one.run();
            one.run.partitions().forEach(each -> events.addAll(each.events()));
        }
        return events;
    }

    private final class Run {
        private final long seed;
        private final PartitionedRun<S, C, E, R> run;
        private final RandomGenerator random;

        /** What was decided since the invariant last held. */
        private final List<String> steps = new ArrayList<>();

        Run(long seed, int count) {
            this.seed = seed;
            this.run = MachineRun.partitioned(machine, count);
            this.random = new SplittableRandom(seed * 31 + count);
        }

        void run() {
            for (int number = 1; number <= COMMANDS; number++) {
                submit(number);
                if (random.nextInt(TIMER_EVERY) == 0) fireNextTimer();
                // One receiver gets nothing until the next rest, as if it were down.
                int down = number / REST_EVERY % (run.partitions().size() + 1);
                for (int n = random.nextInt(3); n > 0; n--) deliverOne(down);
                if (number % REST_EVERY == 0) rest();
            }
        }

        private void submit(int number) {
            S some = run.states().get(random.nextInt(run.states().size()));
            C command = clients.command(shown.apply(run, some), seed, number);
            MachineRun<S, C, E, R> partition = run.forKey(key(command));
            decided.accept(command);
            advance(partition, Duration.ZERO);
            try {
                partition.submit(command);
                steps.add("command " + command);
            } catch (NodeLimits.Exceeded e) {
                // The text of such a command may be huge.
                throw violation(Property.SIZES_FIT, "after these steps, " + e.getMessage())
                        .causedBy(e);
            } catch (RuntimeException e) {
                steps.add("rejected " + command);
                // Leaders finds these mistakes in other state machines.
                if (machine instanceof EntityMachine && isMistake(e, command)) {
                    throw violation(
                                    Property.NO_PROGRAMMING_ERROR,
                                    "the last command fails: " + e.getMessage())
                            .causedBy(e);
                }
            }
        }

        private static boolean isMistake(RuntimeException e, Object command) {
            return e instanceof EncodingFailure
                    || e instanceof ReadBackFailure
                    || (e instanceof NullPointerException && !Shape.containsNull(command));
        }

        private String key(C command) {
            try {
                return Objects.requireNonNull(machine.key(command), "key returned null");
            } catch (RuntimeException e) {
                throw violation(Property.COMMANDS_HAVE_KEYS, command + " has no key: " + e)
                        .causedBy(e);
            }
        }

        private void fireNextTimer() {
            Instant now = run.partitions().get(0).now();
            run.partitions().stream()
                    .flatMap(each -> each.timers().values().stream().limit(1))
                    .min(Comparator.naturalOrder())
                    .map(next -> next.isBefore(now) ? Duration.ZERO : Duration.between(now, next))
                    .filter(until -> until.compareTo(JUMP_MAX) < 0)
                    .ifPresent(
                            until -> {
                                steps.add("timers after " + until);
                                run.partitions().forEach(each -> advance(each, until));
                            });
        }

        private void advance(MachineRun<S, C, E, R> partition, Duration time) {
            try {
                partition.advance(time);
            } catch (RuntimeException e) {
                throw timerFailure(partition.timers().keySet().iterator().next(), e);
            }
        }

        /** The clock may never reach an entity's next timer, because others have earlier ones. */
        private void tryNextTimers(MachineRun<S, C, E, R> partition) {
            Set<String> entities = new HashSet<>();
            for (Map.Entry<String, Instant> timer : partition.timers().entrySet()) {
                if (!entities.add(EntityIds.ownerOf(timer.getKey()))) continue;
                if (timer.getValue().isAfter(partition.now().plus(JUMP_MAX))) return;
                try {
                    partition.tryTimer(timer.getKey(), timer.getValue());
                } catch (RuntimeException e) {
                    throw timerFailure(timer.getKey(), e);
                }
            }
        }

        @SuppressWarnings("unchecked") // only for entities
        private void tryUnknownTimer(MachineRun<S, C, E, R> partition) {
            var entities = (MachineRun<EntityMap, C, EntityEvent, R>) partition;
            Optional<String> mistake = new UnknownTimer(entities).firstMistake();
            if (mistake.isPresent()) throw violation(Property.TIMERS_ARE_KNOWN, mistake.get());
        }

        private Violation timerFailure(String key, RuntimeException e) {
            return violation(Property.TIMERS_FIRE, "the timer " + key + " throws " + e).causedBy(e);
        }

        private boolean deliverOne(int down) {
            List<PartitionedRun.Pair> open =
                    run.waiting().stream().filter(pair -> pair.to() != down).toList();
            if (open.isEmpty()) return false;
            PartitionedRun.Pair pair = open.get(random.nextInt(open.size()));
            C message = run.next(pair);
            decided.accept(message);
            advance(run.partitions().get(pair.to()), Duration.ZERO);
            steps.add("message " + message);
            try {
                run.deliver(pair);
            } catch (RuntimeException e) {
                throw violation(Property.MESSAGES_ARE_DECIDED, "the last message throws " + e)
                        .causedBy(e);
            }
            return true;
        }

        private void rest() {
            if (machine instanceof EntityMachine) {
                run.partitions().forEach(this::tryNextTimers);
                run.partitions().forEach(this::tryUnknownTimer);
            }
            for (int count = 0; deliverOne(-1); count++) {
                if (count == MESSAGES_MAX) {
                    throw violation(
                            Property.MESSAGES_END,
                            MESSAGES_MAX + " messages have followed each other");
                }
            }
            try {
                if (!invariant.test(run)) {
                    throw violation(Property.INVARIANT_HOLDS, "it is false");
                }
            } catch (AssertionError e) {
                throw violation(Property.INVARIANT_HOLDS, String.valueOf(e.getMessage()))
                        .causedBy(e);
            }
            steps.clear();
        }

        private Violation violation(Property property, String what) {
            List<String> last =
                    steps.subList(Math.max(0, steps.size() - STEPS_SHOWN), steps.size());
            return Violation.ofRun(
                    property,
                    seed,
                    "seed "
                            + seed
                            + ", partitions: "
                            + run.partitions().size()
                            + "; "
                            + what
                            + "\n  the last steps:\n    "
                            + String.join("\n    ", last));
        }
    }
}
