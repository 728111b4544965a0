package io.ringfence.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import org.junit.jupiter.api.Test;

class OutcomeTest {
    private static final Outcome<Long> DONE = new Outcome.Done<>(7L, EntryId.of(2, 5), 30);
    private static final Outcome<Long> REJECTED =
            new Outcome.Rejected<>(new Rejection.Failed("too much"));
    private static final Outcome<Long> UNKNOWN = new Outcome.Unknown<>("the leader is lost");

    @Test
    void mapChangesOnlyTheResult() {
        assertThat(DONE.map(Object::toString))
                .isEqualTo(new Outcome.Done<>("7", EntryId.of(2, 5), 30));
        assertThat(REJECTED.map(Object::toString)).isEqualTo(REJECTED);
        assertThat(UNKNOWN.map(Object::toString)).isEqualTo(UNKNOWN);
    }

    @Test
    void orElseThrowDistinguishesRejectedFromUnknown() {
        assertThat(DONE.orElseThrow()).isEqualTo(7);
        assertThatThrownBy(REJECTED::orElseThrow)
                .hasMessage("rejected: too much")
                .isInstanceOfSatisfying(
                        NotDone.class, e -> assertThat(e.outcome()).isEqualTo(REJECTED));
        assertThatThrownBy(UNKNOWN::orElseThrow)
                .hasMessage("unknown: the leader is lost")
                .isInstanceOfSatisfying(
                        NotDone.class, e -> assertThat(e.outcome()).isEqualTo(UNKNOWN));
    }

    @Test
    void orElseGetReceivesRejectedAndUnknown() {
        assertThat(DONE.map(Object::toString).orElseGet(Outcome::toString)).isEqualTo("7");
        assertThat(UNKNOWN.map(Object::toString).orElseGet(Outcome::toString))
                .isEqualTo(UNKNOWN.toString());
    }
}
