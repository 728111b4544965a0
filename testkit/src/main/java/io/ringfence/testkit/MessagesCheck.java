package io.ringfence.testkit;

import io.ringfence.api.Partitioned;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Runs generated commands on the partitions of a state machine, and delays and interleaves the
 * messages that they cause.
 *
 * @param delivered receives each message
 */
record MessagesCheck<S, C, E, R>(
        Partitioned<S, C, E, R> machine,
        Generators<C> clients,
        Predicate<List<S>> invariant,
        Consumer<C> delivered) {
    /** With one partition all messages are in order, and with more they overtake each other. */
    private static final List<Integer> COUNTS = List.of(1, 2, 7);

    private static final int COMMANDS = 200;
    private static final int REST_EVERY = 20;
    private static final int TIMER_EVERY = 8;
    private static final int MESSAGES_MAX = 10_000;
    private static final int STEPS_SHOWN = 12;
    private static final Duration JUMP_MAX = Duration.ofDays(3_650);

    void check(long seed) {
        for (int count : COUNTS) new Run(seed, count).run();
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
            C command = clients.command(some, seed, number);
            MachineRun<S, C, E, R> partition = run.forKey(key(command));
            try {
                partition.submit(command);
                steps.add("command " + command);
            } catch (RuntimeException rejection) {
                steps.add("rejected " + command);
            }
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
                                run.advance(until);
                            });
        }

        private boolean deliverOne(int down) {
            List<PartitionedRun.Pair> open =
                    run.waiting().stream().filter(pair -> pair.to() != down).toList();
            if (open.isEmpty()) return false;
            PartitionedRun.Pair pair = open.get(random.nextInt(open.size()));
            C message = run.next(pair);
            delivered.accept(message);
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
            for (int count = 0; deliverOne(-1); count++) {
                if (count == MESSAGES_MAX) {
                    throw violation(
                            Property.MESSAGES_END,
                            MESSAGES_MAX + " messages have followed each other");
                }
            }
            try {
                if (!invariant.test(run.states())) {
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
