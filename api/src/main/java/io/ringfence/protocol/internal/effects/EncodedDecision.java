package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.Payload;
import java.util.List;
import java.util.Optional;

/**
 * A state machine's decision on a command or a timer, with its events and its reply encoded.
 *
 * @param after the state after all its events
 * @param decoded the events, which spare the local replica their decoding
 * @param commandType the name that the entry records for the inspector; may be empty
 * @param awaitsUpgrade whether the refusal holds only until other nodes are upgraded
 */
public record EncodedDecision<S>(
        List<Payload> events,
        Payload reply,
        Optional<String> refusal,
        S after,
        List<?> decoded,
        EntryEffects effects,
        String commandType,
        boolean awaitsUpgrade) {
    public EncodedDecision(
            List<Payload> events,
            Payload reply,
            Optional<String> refusal,
            S after,
            List<?> decoded,
            EntryEffects effects) {
        this(events, reply, refusal, after, decoded, effects, "", false);
    }

    /** The size of the events, the effects and the reply. */
    public long sizeBytes() {
        long bytes = (long) reply.size() + effects.sizeBytes();
        for (Payload event : events) bytes += Math.max(1, event.size());
        return bytes;
    }

    public EncodedDecision<S> withCommandType(String type) {
        return new EncodedDecision<>(
                events, reply, refusal, after, decoded, effects, type, awaitsUpgrade);
    }

    /** With another reply and another refusal, which does not await an upgrade. */
    public EncodedDecision<S> withOutcome(Payload other, Optional<String> why) {
        return new EncodedDecision<>(
                events, other, why, after, decoded, effects, commandType, false);
    }

    /** A rejection that no entry records, because a retry succeeds after the upgrade. */
    public static <S> EncodedDecision<S> awaitingUpgrade(String why, S state) {
        return new EncodedDecision<>(
                List.of(),
                Payload.EMPTY,
                Optional.of(why),
                state,
                List.of(),
                EntryEffects.NONE,
                "",
                true);
    }

    /** A rejection, which leaves the state unchanged. */
    public static <S> EncodedDecision<S> refused(String why, S state) {
        return new EncodedDecision<>(
                List.of(), Payload.EMPTY, Optional.of(why), state, List.of(), EntryEffects.NONE);
    }
}
