package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.SnapshotFailure;
import io.ringfence.internal.replica.context.ExceptionText;
import io.ringfence.protocol.EntryId;
import java.util.List;
import org.junit.jupiter.api.Test;

class HaltTextTest {
    @Test
    void eachReasonToHaltCanBeShownWithoutTheMessageOfItsException() {
        String secret = "ann (owes).\n5";
        for (Throwable thrown :
                List.of(new IllegalStateException(secret), new LinkageError(secret))) {
            for (CannotApply each :
                    List.of(
                            CannotApply.inapplicable(thrown),
                            CannotApply.unreadable("an event", thrown))) {
                assertThat(each.getMessage()).contains("owes");
                assertThat(ExceptionText.withoutMessages(each.getMessage()))
                        .contains("an event")
                        .doesNotContain("owes");
            }
        }
    }

    @Test
    void theMessageOfAFailedSnapshotIsLeftOutToo() {
        Throwable cause = new IllegalStateException("the card (4111). The log is secret");
        EntryId at = EntryId.of(3, 7);
        for (SnapshotFailure failure :
                List.of(
                        SnapshotFailures.unwritten(at, cause),
                        SnapshotFailures.unreadable(at, cause))) {
            assertThat(ExceptionText.withoutMessages("r1: " + failure.reason()))
                    .contains("(java.lang.IllegalStateException). ", "take a snapshot")
                    .doesNotContain("4111", "secret");
        }
    }
}
