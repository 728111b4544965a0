package io.ringfence.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.internal.context.ExceptionText;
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
}
