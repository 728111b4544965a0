package io.ringfence.protocol.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.SpeculativeState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The leader's speculative state and sessions, ahead of the commit index. */
class DecidingStateTest {
    private static final SessionLimits LIMITS = new SessionLimits(1_000, 2, 3, 1_000);
    private static final EntryId SESSION = EntryId.of(1, 1);

    private SpeculativeState state =
            new DecidingState<>(
                    DecidingStateTest::append, "", Sessions.NONE, 0, PendingEffects.NONE, 0);
    private long index;

    private static EncodedDecision<String> append(String state, Entry command, int version) {
        Payload payload = ((Content.Command) command.content()).payload();
        if (state.contains(payload.utf8())) return EncodedDecision.refused("twice", state);
        String after = state + payload.utf8();
        return new EncodedDecision<>(
                List.of(payload),
                Payload.utf8(after),
                Optional.empty(),
                after,
                null,
                EntryEffects.NONE);
    }

    private Content.Decided decide(String command, Optional<InSession> session) {
        EntryId id = EntryId.of(1, ++index);
        Content content = new Content.Command(Payload.utf8(command), session);
        SpeculativeState.Prepared decided = state.decide(Entry.of(id, 10, content), 1);
        assertThat(decided.entry().id()).isEqualTo(id);
        assertThat(decided.entry().stampMillis()).isEqualTo(10);
        state = decided.after();
        return (Content.Decided) decided.entry().content();
    }

    private void openSession() {
        state =
                state.after(
                        Entry.of(
                                EntryId.of(1, ++index),
                                10,
                                new Content.OpenSession(LIMITS, false)));
    }

    private static Optional<InSession> numbered(long sequence) {
        return Optional.of(new InSession(SESSION, sequence, 1));
    }

    @Test
    void eachDecisionBuildsOnTheEarlierOnes() {
        assertThat(decide("x", Optional.empty()).reply()).isEqualTo(Payload.utf8("x"));
        assertThat(decide("y", Optional.empty()).reply()).isEqualTo(Payload.utf8("xy"));
        assertThat(decide("x", Optional.empty()).refusal()).contains("twice");
        assertThat(decide("z", Optional.empty()).reply()).isEqualTo(Payload.utf8("xyz"));
    }

    @Test
    void aCommandThatIsSentAgainIsDecidedOnce() {
        openSession();
        assertThat(decide("x", numbered(1)).events()).containsExactly(Payload.utf8("x"));
        Content.Decided again = decide("x", numbered(1));
        assertThat(again.events()).isEmpty();
        assertThat(again.refusal()).as("the session has its first outcome").isEmpty();
        assertThat(decide("y", numbered(2)).reply()).isEqualTo(Payload.utf8("xy"));
    }

    @Test
    void aClosedSessionDecidesNothing() {
        openSession();
        state =
                state.after(
                        Entry.of(EntryId.of(1, ++index), 10, new Content.CloseSession(SESSION)));
        assertThat(decide("x", numbered(1)).events()).isEmpty();
        assertThat(decide("y", Optional.empty()).reply()).isEqualTo(Payload.utf8("y"));
    }

    @Test
    void anotherLeadersDecisionIsRejected() {
        Content refused = Content.Decided.refused("no", Optional.empty());
        assertThatThrownBy(() -> state.after(Entry.of(EntryId.of(1, 1), 10, refused)))
                .hasMessageContaining("it was decided elsewhere");
    }
}
