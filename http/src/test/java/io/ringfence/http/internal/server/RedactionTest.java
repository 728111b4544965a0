package io.ringfence.http.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.status.StatusJson;
import io.ringfence.internal.replica.context.UpgradeText;
import io.ringfence.outbox.OutboxStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RedactionTest {
    private static String redacted(Object status) {
        return Redaction.of(Json.response(200, status)).body().utf8();
    }

    private static Object outbox(String name, String error) {
        return outbox(name, true, 3, error);
    }

    private static Object outbox(String name, boolean handled, int failures, String error) {
        return StatusJson.outboxes(
                List.of(
                        new OutboxStatus(
                                name,
                                1,
                                1,
                                Optional.empty(),
                                1,
                                handled,
                                failures,
                                Optional.of(error),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                0,
                                Optional.empty(),
                                0)));
    }

    @Test
    void theErrorOfAHandlerIsHidden() {
        assertThat(redacted(Map.of("outboxes", outbox("mails", "no mailbox ann@example.org"))))
                .contains("mails", "attempt 3 failed", "ringfence.inspector = on")
                .doesNotContain("ann@");
    }

    @Test
    void adviceStays() {
        assertThat(redacted(outbox("audit", false, 0, "run remove"))).contains("run remove");
        assertThat(redacted(outbox("kept.cart", true, 0, "run shorten"))).contains("run shorten");
        assertThat(redacted(outbox("table.carts", true, 0, "ann is refused")))
                .doesNotContain("ann ");
    }

    @Test
    void heldMessagesKeepTheirReasonAndLoseTheirKeys() {
        String error = "2 messages are held for \"user/ann\", \"user/\"bob\": upgrade r2";

        assertThat(redacted(outbox("messages.held", error)))
                .contains("2 messages are held", "upgrade r2")
                .doesNotContain("ann", "bob");
    }

    @Test
    void aHealthCheckKeepsItsStatusAndLosesTheMessageOfAnException() {
        String why = "apply threw java.lang.Error: ann owes 5 for an event that the leader applied";
        Response response = Redaction.of(Problem.notServing(why).response());

        assertThat(response.status()).isEqualTo(503);
        assertThat(response.body().utf8()).contains("java.lang.Error").doesNotContain("ann owes");
    }

    @Test
    void aRollbackNamesNoEntity() {
        List<String> keys = List.of("user/ann");
        String text = UpgradeText.rollback(List.of("r1"), List.of("User.mail"), keys);

        assertThat(redacted(Map.of("problems", List.of(text), "refusedEntities", keys)))
                .contains("User.mail", "Roll forward")
                .doesNotContain("ann");
    }
}
