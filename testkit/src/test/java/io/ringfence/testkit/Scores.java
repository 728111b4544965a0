package io.ringfence.testkit;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The points of some players. A correct state machine, which subclasses break. */
class Scores implements StateMachine<Scores.State, Scores.Score, Scores.Total> {
    private static final List<String> PLAYERS = List.of("iris", "jörg", "kim");

    /** {@code last} is the player who scored last. */
    record State(TreeMap<String, Integer> points, String last) {}

    record Score(String player, int points) {}

    record Total(String player, int points) {}

    static Score any(RandomGenerator random) {
        return new Score(PLAYERS.get(random.nextInt(PLAYERS.size())), random.nextInt(-1, 9));
    }

    @Override
    public State empty() {
        return new State(new TreeMap<>(), "");
    }

    @Override
    public Applied<State, Total> apply(State state, Context context, Score command) {
        if (command.points < 0) throw new IllegalArgumentException("points are not taken away");
        TreeMap<String, Integer> points = new TreeMap<>(state.points);
        int total = points.merge(command.player, command.points, Integer::sum);
        return new Applied<>(new State(points, command.player), new Total(command.player, total));
    }

    @Override
    public Total query(State state, Score query) {
        return new Total(state.last, state.points.getOrDefault(query.player, 0));
    }

    @Override
    public Codec<Score, Total> codec() {
        return new Lines();
    }

    @Override
    public SnapshotCodec<State> snapshots() {
        return new Records();
    }

    static byte[] bytes(String player, int points) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(player)) {
            throw new IllegalArgumentException("the player's name is not Unicode text");
        }
        return (points + " " + player).getBytes(StandardCharsets.UTF_8);
    }

    static String[] words(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8).split(" ", 2);
    }

    static class Lines implements Codec<Score, Total> {
        @Override
        public byte[] encodeCommand(Score command) {
            return bytes(command.player, command.points);
        }

        @Override
        public Score decodeCommand(byte[] bytes) {
            return new Score(words(bytes)[1], Integer.parseInt(words(bytes)[0]));
        }

        @Override
        public byte[] encodeReply(Total reply) {
            return bytes(reply.player, reply.points);
        }

        @Override
        public Total decodeReply(byte[] bytes) {
            return new Total(words(bytes)[1], Integer.parseInt(words(bytes)[0]));
        }
    }

    /** The player who scored last, then each player's points. */
    static class Records implements SnapshotCodec<State> {
        @Override
        public Iterator<byte[]> encode(State state) {
            List<byte[]> records = new ArrayList<>(Collections.nCopies(1, bytes(state.last, 0)));
            state.points.forEach((player, points) -> records.add(bytes(player, points)));
            return records.iterator();
        }

        @Override
        public State decode(Iterator<byte[]> records) {
            String last = words(records.next())[1];
            TreeMap<String, Integer> points = new TreeMap<>();
            while (records.hasNext()) {
                String[] words = words(records.next());
                points.put(words[1], Integer.parseInt(words[0]));
            }
            return new State(points, last);
        }
    }
}
