package io.ringfence.http.internal.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProblemTest {
    private static Map<Rejection, Integer> statuses() {
        Map<Rejection, Integer> statuses = new LinkedHashMap<>();
        statuses.put(new Rejection.NotServing("no quorum"), 503);
        statuses.put(new Rejection.Overloaded(200), 429);
        statuses.put(new Rejection.TooLarge(2, 1), 413);
        statuses.put(new Rejection.Failed("no"), 409);
        statuses.put(new Rejection.SessionExpired(EntryId.of(1, 2)), 410);
        statuses.put(new Rejection.SessionsFull("no", 1_000), 429);
        statuses.put(new Rejection.ChangesGone(Index.of(7)), 410);
        statuses.put(new Rejection.BadRequest("no"), 400);
        return statuses;
    }

    @Test
    void everyRejectionHasItsStatusAndIsRejected() {
        assertThat(statuses().keySet().stream().map(Object::getClass))
                .containsExactlyInAnyOrder(Rejection.class.getPermittedSubclasses());
        statuses()
                .forEach(
                        (rejection, status) -> {
                            Problem problem = Problem.of(rejection);
                            assertThat(problem.status()).isEqualTo(status);
                            assertThat(problem.outcome()).isEqualTo("rejected");
                        });
    }

    @Test
    void aFullGroupIs507WithACodeAndInvitesNoRetry() {
        Problem problem = Problem.of(Rejection.Overloaded.ofFull("r1 is full"));
        assertThat(problem.fields())
                .containsEntry("status", 507)
                .containsEntry("outcome", "rejected")
                .containsEntry("code", "full")
                .containsEntry("detail", "r1 is full");
        assertThat(retryAfter(problem)).isEmpty();
    }

    @Test
    void aRetryableRejectionHasRetryAfter() {
        assertThat(retryAfter(Problem.of(new Rejection.Overloaded(200)))).isEqualTo("1");
        assertThat(retryAfter(Problem.of(new Rejection.Overloaded(2001)))).isEqualTo("3");
        assertThat(retryAfter(Problem.of(new Rejection.NotServing("x")))).isEqualTo("1");
        assertThat(retryAfter(Problem.badRequest("x"))).isEmpty();
    }

    @Test
    void aPossiblyAppliedRequestIsUnknown() {
        Problem problem = Problem.unknown("lost");
        assertThat(problem.status()).isEqualTo(504);
        assertThat(problem.outcome()).isEqualTo("unknown");
    }

    private static String retryAfter(Problem problem) {
        return problem.response().header("Retry-After").orElse("");
    }
}
