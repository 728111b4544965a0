package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.session.Decider;
import io.ringfence.protocol.internal.session.EffectsLimits;
import io.ringfence.protocol.internal.types.TypeComparison;
import io.ringfence.protocol.internal.types.TypeGraph;
import io.ringfence.protocol.internal.types.TypeReaders;
import io.ringfence.protocol.internal.values.Program;
import java.util.List;
import java.util.Optional;

/**
 * Release n has the kinds of events E1 to En, and the same version as all others.
 *
 * @param entities whether replicas decode no events, so that an active release can be rolled back
 * @param marked whether the shape has {@link #KIND}, to which all events E1 to En belong
 */
record SimRelease(int number, boolean manual, boolean entities, boolean marked) {
    /** In a run without releases. */
    static final SimRelease NONE = new SimRelease(0, false, false, false);

    /** The kind of entity that an operator closes and reopens. */
    static final String KIND = "a";

    private static final String STATES = "state choice\n " + KIND + " int\n";

    private static final String WITHOUT_KINDS = "@ record\n events Event\n%sEvent choice\n";

    /** Only a shape with this type is remembered by its successors. */
    private static final String RECENT = TypeGraph.ABSENCES + " record\n";

    Program program() {
        StringBuilder text =
                new StringBuilder(entities ? RECENT : "")
                        .append(WITHOUT_KINDS.formatted(marked ? " state state\n" + STATES : ""));
        for (int kind = 1; kind <= number; kind++) text.append(" E" + kind + " int\n");
        return new Program(
                false, 1, Feature.HIGHEST_FORMAT, new TypeShape(text.toString()), manual);
    }

    /** The number of the release with that shape; 0 for none. */
    static int numberOf(TypeShape shape) {
        return (int) shape.text().lines().filter(line -> line.startsWith(" E")).count();
    }

    /** The kind of a decision's event; 0 if every release reads it. */
    static int kindOf(List<Payload> events) {
        String[] words = events.isEmpty() ? new String[0] : events.get(0).utf8().split(" E", -1);
        return words.length < 2 ? 0 : Integer.parseInt(words[1]);
    }

    Decider<EntryId> decider(SimGrowth.Decider plain) {
        return number == 0 ? plain : new Typed(this, plain, List.of(), false);
    }

    /** A third of the commands and timers have an event of the release's newest kind. */
    private record Typed(
            SimRelease release, SimGrowth.Decider plain, List<TypeShape> readers, boolean closed)
            implements SimGrowth.Decider {
        @Override
        public EncodedDecision<EntryId> decide(EntryId state, Entry command, int version) {
            Payload payload = ((Content.Command) command.content()).payload();
            return typed(plain.decide(state, command, version), payload.hashCode());
        }

        @Override
        public EncodedDecision<EntryId> onTimer(
                EntryId state, String key, EntryId id, long stampMillis, int version) {
            return typed(plain.onTimer(state, key, id, stampMillis, version), stampMillis);
        }

        private EncodedDecision<EntryId> typed(EncodedDecision<EntryId> made, long dice) {
            if (made.events().isEmpty() || dice % 3 != 0) return made;
            Payload event = Payload.utf8(made.events().get(0).utf8() + " E" + release.number());
            return new EncodedDecision<>(
                    List.of(event),
                    made.reply(),
                    made.refusal(),
                    made.after(),
                    null,
                    made.effects());
        }

        @Override
        public Typed readBy(TypeReaders now) {
            Typed next = new Typed(release, plain, now.shapes(), now.marks().isClosed(KIND));
            return next.equals(this) ? this : next;
        }

        @Override
        public Optional<String> unreadable(EncodedDecision<EntryId> decision) {
            if (closed && kindOf(decision.events()) > 0) return Optional.of("closed");
            TypeShape own = release.program().shape();
            return readers.stream()
                    .flatMap(reader -> TypeComparison.of(own, reader).gaps().stream())
                    .map(TypeComparison.Gap::member)
                    .filter(("E" + kindOf(decision.events()))::equals)
                    .findFirst();
        }

        @Override
        public EffectsLimits limits() {
            return plain.limits();
        }
    }
}
