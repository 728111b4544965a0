package io.ringfence.entity.internal;

import io.ringfence.api.Effects;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An operator's command, which stores or deletes a state without decoding the old one. Entries and
 * histories show the names of these classes.
 */
public sealed interface Repair {
    String id();

    /** An empty {@code digest} matches any state. */
    record Replace(String id, GivenState state, String digest) implements Repair {}

    /** An empty {@code digest} matches any state. */
    record Delete(String id, String digest) implements Repair {}

    /**
     * Deletes the entity and its count of events. Without either, its entry does not have the id.
     */
    record Erase(String id) implements Repair {}

    /** Converts a state whose revision may no longer be written (ADR 0094). It has no event. */
    record Rewrite(String id) implements Repair {}

    /** When an import replaces an existing entity. */
    enum Replaces {
        NEVER("i"),
        ALWAYS("o"),
        /** If its sequence is above the entity's count of events, which a deletion may leave. */
        IF_LATER("l");

        private final String code;

        Replaces(String code) {
            this.code = code;
        }
    }

    /**
     * Creates an entity, or {@code replaces} it.
     *
     * @param state empty for an entity that has only timers
     * @param timers their times by name; empty if the entity keeps its timers
     * @param digest that of the exported line, which a replacement requires; empty for none
     * @param sequence the least that the entity's count of events is afterwards
     */
    record Import(
            String id,
            Optional<GivenState> state,
            Optional<SortedMap<String, Long>> timers,
            Replaces replaces,
            String digest,
            long sequence)
            implements Repair {
        /** Throws {@link IllegalArgumentException} unless a decision could set these timers. */
        public static void checkNames(String id, SortedMap<String, Long> timers) {
            timers.keySet().forEach(name -> Effects.NONE.cancel(EntityIds.timer(id, name)));
        }
    }

    /**
     * Builds before data format 6 know only the capital codes, and ignore further frames. So they
     * reject the other codes, instead of dropping a revision, a digest or timers.
     */
    default byte[] bytes() {
        if (this instanceof Replace c) {
            return join("r", c.digest(), Optional.of(c.state()), List.of());
        }
        if (this instanceof Delete c) return join("D", c.digest(), Optional.empty(), List.of());
        if (this instanceof Erase) return join("e", "", Optional.empty(), List.of());
        if (this instanceof Rewrite) return join("w", "", Optional.empty(), List.of());
        Import c = (Import) this;
        byte[] sequence = Frames.bytes(Long.toString(c.sequence()));
        List<byte[]> more =
                c.timers().map(all -> List.of(sequence, encoded(all))).orElse(List.of(sequence));
        return join(c.replaces().code, c.digest(), c.state(), more);
    }

    private byte[] join(String code, String digest, Optional<GivenState> state, List<byte[]> more) {
        Stream<String> texts =
                Stream.of(
                        code,
                        id(),
                        state.map(GivenState::json).orElse(""),
                        digest,
                        state.map(given -> Integer.toString(given.revision())).orElse(""),
                        state.filter(GivenState::whole).isPresent() ? "W" : "");
        return Frames.join(
                Stream.concat(texts.map(Frames::bytes), more.stream()).toArray(byte[][]::new));
    }

    private static byte[] encoded(SortedMap<String, Long> timers) {
        return Frames.join(
                timers.entrySet().stream()
                        .flatMap(timer -> Stream.of(timer.getKey(), timer.getValue().toString()))
                        .map(Frames::bytes)
                        .toArray(byte[][]::new));
    }

    static Repair of(byte[] bytes) {
        List<byte[]> parts = Frames.split(bytes, 4);
        String id = Frames.text(parts.get(1));
        String digest = Frames.text(parts.get(3));
        return switch (Frames.text(parts.get(0))) {
            case "R", "r" -> new Replace(id, state(parts).orElseThrow(), digest);
            case "D" -> new Delete(id, digest);
            case "e" -> new Erase(id);
            case "w" -> new Rewrite(id);
            case "I", "i" -> imported(id, parts, Replaces.NEVER, digest);
            case "O", "o" -> imported(id, parts, Replaces.ALWAYS, digest);
            case "l" -> imported(id, parts, Replaces.IF_LATER, digest);
            default -> throw AwaitsUpgrade.ofUnknown("this repair of an entity", null);
        };
    }

    private static Import imported(
            String id, List<byte[]> parts, Replaces replaces, String digest) {
        return new Import(id, state(parts), timers(parts), replaces, digest, sequence(parts));
    }

    private static Optional<GivenState> state(List<byte[]> parts) {
        String json = Frames.text(parts.get(2));
        if (parts.size() == 4) return Optional.of(new GivenState(json, GivenState.UNNAMED, false));
        String revision = Frames.text(parts.get(4));
        if (revision.isEmpty()) return Optional.empty();
        return Optional.of(
                new GivenState(json, Integer.parseInt(revision), parts.get(5).length > 0));
    }

    private static long sequence(List<byte[]> parts) {
        return parts.size() <= 6 ? 0 : Long.parseLong(Frames.text(parts.get(6)));
    }

    private static Optional<SortedMap<String, Long>> timers(List<byte[]> parts) {
        if (parts.size() <= 7) return Optional.empty();
        SortedMap<String, Long> timers = new TreeMap<>();
        List<byte[]> pairs = Frames.split(parts.get(7), 0);
        for (int i = 0; i < pairs.size(); i += 2) {
            timers.put(Frames.text(pairs.get(i)), Long.valueOf(Frames.text(pairs.get(i + 1))));
        }
        return Optional.of(timers);
    }
}
