package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.internal.support.Exit;
import io.ringfence.client.ClientSettings;
import io.ringfence.client.Lease;
import io.ringfence.client.Operation;
import io.ringfence.client.Outcome;
import io.ringfence.client.PutOption;
import io.ringfence.client.RegistryClient;
import io.ringfence.client.Session;
import io.ringfence.client.Transaction;
import io.ringfence.http.HttpGroup.Answer;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A registry whose node is above its last mark, through HTTP, the client and the commands. */
class FullRegistryTest extends ServedCommands {
    private static final int CRITICAL_PERCENT = 90;

    @AfterEach
    void makeRoom() {
        group().assumeHeapPercent(10);
    }

    private void fill(String... keys) {
        for (String key : keys) {
            assertThat(group().put("/v1/registry/" + key, "1").status()).isEqualTo(200);
        }
        group().assumeHeapPercent(CRITICAL_PERCENT);
    }

    private Answer putInSession(String session, int sequence) {
        return group().put(
                        "/v1/registry/once/" + sequence,
                        "1",
                        "Ringfence-Session",
                        session,
                        "Ringfence-Sequence",
                        Integer.toString(sequence));
    }

    @Test
    void aPutGets507ButARetryGetsItsAnswer() {
        Answer opened = group().send(group().request("/v1/sessions").POST(BodyPublishers.noBody()));
        String session = opened.json().path("id").asText();
        String first = putInSession(session, 1).text();
        fill();

        Answer rejected = putInSession(session, 2);
        assertThat(rejected.status()).isEqualTo(507);
        assertThat(rejected.json().path("code").asText()).isEqualTo("full");
        assertThat(rejected.json().path("detail").asText()).contains("r1 is full", "90 %", "-Xmx");
        assertThat(putInSession(session, 1).text()).isEqualTo(first);
        assertThat(group().get("/v1/registry/once/2").status()).isEqualTo(404);

        makeRoom();
        assertThat(putInSession(session, 2).status()).isEqualTo(200);

        fill();
        group().send(group().request("/v1/sessions/" + session).DELETE());
        assertThat(putInSession(session, 3).status()).isEqualTo(410);
    }

    @Test
    void theClientDoesNotRetryAPutAndCanDoAllElse() {
        fill("a", "b", "c");
        // A client that retried would not return.
        ClientSettings settings =
                ClientSettings.of("http://127.0.0.1:" + group().port())
                        .withTimeout(Duration.ofHours(1));
        try (RegistryClient client = RegistryClient.connect(settings);
                Session session = client.session()) {
            Lease lease = client.acquire("lock", "me", Duration.ofMinutes(5)).orElseThrow();
            Transaction delete = Transaction.when().then(Operation.delete("b"));

            assertFull(client.put("a", "2"));
            assertFull(session.put("new", "1"));
            assertFull(client.put("new", "1", PutOption.underLease("lock", lease.token())));
            assertFull(client.submit(delete.otherwise(Operation.put("new", "1"))));

            assertThat(client.get("a").orElseThrow().orElseThrow().text()).isEqualTo("1");
            assertThat(session.delete("a").orElseThrow()).isTrue();
            assertThat(client.submit(delete).orElseThrow().succeeded()).isTrue();
            assertThat(client.delete("c").orElseThrow()).isTrue();
            assertThat(client.timestamp().orElseThrow()).isPositive();
            assertThat(client.release(client.renew(lease).orElseThrow()).orElseThrow()).isTrue();
        }
    }

    private static void assertFull(Outcome<?> outcome) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class, o -> assertThat(o.rejection().full()).isTrue());
    }

    @Test
    void theNodeStaysReadyAndSaysThatItIsFull() {
        fill();
        String cause = "r1 is full: it has used 90 % of its heap";

        assertThat(group().get("/health/alive").status()).isEqualTo(200);
        assertThat(group().get("/v1/cluster").json().path("health").path("summary").asText())
                .startsWith("Degraded: " + cause);
        assertThat(group().get("/metrics").text())
                .contains("ringfence_heap_level{replica=\"r1\"} 4");
        assertThat(run("health")).isZero();
        assertThat(terminal.out()).contains(cause).doesNotContain("healthy");
        assertThat(run("status")).isZero();
        assertThat(terminal.out()).contains("warning: " + cause);
    }

    @Test
    void theCommandsNameTheCauseAndDelete() {
        fill("jobs/1", "jobs/2", "other");

        assertThat(run("put", "jobs/3", "1")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).startsWith("ringfence: r1 is full: ");
        assertThat(run("delete", "other")).isZero();
        assertThat(run("delete", "--prefix", "jobs/")).isZero();
        assertThat(group().get("/v1/registry/jobs/1").status()).isEqualTo(404);
    }
}
