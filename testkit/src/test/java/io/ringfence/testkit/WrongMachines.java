package io.ringfence.testkit;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.SnapshotCodec;
import java.nio.charset.Charset;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Variants of {@link Scores} with one bug each. */
final class WrongMachines {
    private WrongMachines() {}

    /** Adds an extra value to its replies. */
    abstract static class Embellished extends Scores {
        abstract int more(Context context, Score command);

        @Override
        public Applied<State, Total> apply(State state, Context context, Score command) {
            Applied<State, Total> applied = super.apply(state, context, command);
            int points = applied.reply().points() + more(context, command);
            return new Applied<>(applied.state(), new Total(command.player(), points));
        }
    }

    static final class ReadsTheClock extends Embellished {
        @Override
        int more(Context context, Score command) {
            return (int) System.currentTimeMillis();
        }
    }

    /** Keeps its old, correct rule. */
    static final class ReadsTheClockFromVersion2 extends Embellished {
        @Override
        public int version() {
            return 2;
        }

        @Override
        int more(Context context, Score command) {
            return context.version() >= 2 ? (int) System.currentTimeMillis() : 0;
        }
    }

    static final class ReadsTheClockInVersion1 extends Embellished {
        @Override
        public int version() {
            return 2;
        }

        @Override
        int more(Context context, Score command) {
            return context.version() >= 2 ? 0 : (int) System.currentTimeMillis();
        }
    }

    static final class DrawsRandomNumbers extends Embellished {
        @Override
        int more(Context context, Score command) {
            return new Random().nextInt();
        }
    }

    private enum Suit {
        CLUBS,
        DIAMONDS,
        HEARTS,
        SPADES,
        TRUMPS
    }

    /** An enum's hash code is its identity hash code. */
    static final class FollowsHashCodes extends Embellished {
        @Override
        @SuppressWarnings("EnumOrdinal") // any distinct number will do
        int more(Context context, Score command) {
            int order = 0;
            for (Suit each : new HashSet<>(List.of(Suit.values()))) {
                order = 10 * order + each.ordinal();
            }
            return order;
        }
    }

    /** The iteration order of {@code Set.of} is randomized per JVM. */
    static final class FollowsSetOf extends Embellished {
        @Override
        int more(Context context, Score command) {
            // Even numbers fill the set's table evenly, so each is equally likely to come first.
            Integer[] hundred =
                    IntStream.range(0, 100).map(i -> 2 * i).boxed().toArray(Integer[]::new);
            return Set.of(hundred).iterator().next();
        }
    }

    static final class KnowsItsLocale extends Embellished {
        @Override
        int more(Context context, Score command) {
            return String.format("%d", command.points()).charAt(0);
        }
    }

    static final class KnowsItsTimeZone extends Embellished {
        @Override
        int more(Context context, Score command) {
            return Instant.ofEpochMilli(context.timeMillis())
                    .atZone(ZoneId.systemDefault())
                    .getHour();
        }
    }

    static final class KnowsItsCharset extends Embellished {
        @Override
        int more(Context context, Score command) {
            return command.player().getBytes(Charset.defaultCharset()).length;
        }
    }

    static final class CountsInAField extends Embellished {
        private int applied;

        @Override
        int more(Context context, Score command) {
            return ++applied;
        }
    }

    /** Correct until an entry is discarded, and another one takes its index. */
    static final class RemembersByIndex extends Embellished {
        private final Map<Long, Integer> known = new HashMap<>();

        @Override
        int more(Context context, Score command) {
            long index = context.entryId().index().value();
            return known.computeIfAbsent(index, i -> command.player().length());
        }
    }

    static final class ChangesItsState extends Scores {
        @Override
        public Applied<State, Total> apply(State state, Context context, Score command) {
            if (command.points() < 0) throw new IllegalArgumentException("no");
            int total = state.points().merge(command.player(), command.points(), Integer::sum);
            return new Applied<>(state, new Total(command.player(), total));
        }
    }

    static final class ChangesItsStateThenThrows extends Scores {
        @Override
        public Applied<State, Total> apply(State state, Context context, Score command) {
            if (command.points() < 0) state.points().put(command.player(), 0);
            return super.apply(state, context, command);
        }
    }

    static final class ChangesItsStateWhenAsked extends Scores {
        @Override
        public Total query(State state, Score query) {
            state.points().merge(query.player(), 1, Integer::sum);
            return super.query(state, query);
        }
    }

    static final class LosesTheLastInSnapshots extends Scores {
        @Override
        public SnapshotCodec<State> snapshots() {
            return new Records() {
                @Override
                public Iterator<byte[]> encode(State state) {
                    return super.encode(new State(state.points(), ""));
                }
            };
        }
    }

    /** Its states have identity equality, so only later behaviour reveals the loss. */
    static final class LosesWhatItCannotCompare extends Embellished {
        private static final class Points extends TreeMap<String, Integer> {
            private static final long serialVersionUID = 1;
            private final int scored;

            private Points(Map<String, Integer> points, int scored) {
                super(points);
                this.scored = scored;
            }

            @Override
            public boolean equals(Object other) {
                return this == other;
            }

            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        }

        @Override
        public State empty() {
            return new State(new Points(Map.of(), 0), "");
        }

        @Override
        int more(Context context, Score command) {
            return 0;
        }

        @Override
        public Applied<State, Total> apply(State state, Context context, Score command) {
            Applied<State, Total> applied = super.apply(state, context, command);
            int scored = ((Points) state.points()).scored + 1;
            State counted =
                    new State(new Points(applied.state().points(), scored), command.player());
            return new Applied<>(counted, new Total(command.player(), scored));
        }

        @Override
        public SnapshotCodec<State> snapshots() {
            return new Records() {
                @Override
                public State decode(Iterator<byte[]> records) {
                    State state = super.decode(records);
                    return new State(new Points(state.points(), 0), state.last());
                }
            };
        }
    }

    /** Like a {@code HashMap} whose keys use identity hash codes. */
    static final class ShufflesItsSnapshots extends Scores {
        @Override
        public SnapshotCodec<State> snapshots() {
            return new Records() {
                @Override
                public Iterator<byte[]> encode(State state) {
                    Map<Object, byte[]> shuffled = new HashMap<>();
                    List<byte[]> last = new ArrayList<>();
                    super.encode(state).forEachRemaining(last::add);
                    for (byte[] each : last.subList(1, last.size())) {
                        shuffled.put(new Object(), each);
                    }
                    List<byte[]> records = new ArrayList<>(last.subList(0, 1));
                    records.addAll(shuffled.values());
                    return records.iterator();
                }
            };
        }
    }

    /** Two consecutive snapshots may be equal, while a later one of the same state differs. */
    static final class SometimesReordersASnapshot extends Scores {
        private static final AtomicInteger TAKEN = new AtomicInteger();

        @Override
        public SnapshotCodec<State> snapshots() {
            return new Records() {
                @Override
                public Iterator<byte[]> encode(State state) {
                    List<byte[]> records = new ArrayList<>();
                    super.encode(state).forEachRemaining(records::add);
                    if (TAKEN.incrementAndGet() % 14 == 4) {
                        Collections.reverse(records.subList(1, records.size()));
                    }
                    return records.iterator();
                }
            };
        }
    }

    static final class LosesTheCommandsPlayer extends Scores {
        @Override
        public Codec<Score, Total> codec() {
            return new Lines() {
                @Override
                public byte[] encodeCommand(Score command) {
                    return bytes("", command.points());
                }
            };
        }
    }

    static final class LosesTheRepliesPoints extends Scores {
        @Override
        public Codec<Score, Total> codec() {
            return new Lines() {
                @Override
                public byte[] encodeReply(Total reply) {
                    return bytes(reply.player(), 0);
                }
            };
        }
    }
}
