package io.ringfence.persistence.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.session.Remembered;
import io.ringfence.protocol.internal.session.Session;
import io.ringfence.protocol.internal.session.Sessions;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reading the sessions of a snapshot back. */
class SessionVerificationTest {
    private static Sessions failedWith(String message) {
        SessionLimits limits = new SessionLimits(60_000, 10, 10, 1_000);
        Session.Answer answer = new Session.Answer(1, new Remembered.Failed(message));
        return Sessions.of(List.of(new Session(EntryId.of(1, 2), limits, 5, 1, List.of(answer))));
    }

    @Test
    void otherSessionsAreRejected() {
        Sessions written = failedWith("sold out");
        for (Sessions stored : List.of(failedWith("closed"), Sessions.NONE)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> SessionCodec.verify(written, SessionCodec.encode(stored)));
        }
    }

    /** A client could otherwise stop compaction with one command that an exception quotes. */
    @Test
    void halfASurrogatePairInAMessageDoesNotFailTheSnapshot() {
        Sessions written = failedWith("tea🍵".substring(0, 4));
        Iterator<byte[]> records = SessionCodec.encode(written);

        SessionCodec.verify(written, records);

        assertThat(records).isExhausted();
    }
}
