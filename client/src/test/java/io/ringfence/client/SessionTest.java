package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringfence.http.HttpGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes whose responses are lost, with and without a session. */
class SessionTest {
    private static final int SESSIONS_MAX = 3;

    private static HttpGroup node;
    private static LosingProxy proxy;
    private static RegistryClient client;

    @BeforeAll
    static void connect() throws IOException {
        node = HttpGroup.serving("ringfence.sessions.open = " + SESSIONS_MAX);
        proxy = new LosingProxy(node.url());
        client =
                RegistryClient.connect(
                        ClientSettings.of(proxy.url())
                                .withTimeout(Duration.ofSeconds(20))
                                .withoutDiscovery());
    }

    @AfterAll
    static void end() {
        client.close();
        proxy.close();
        node.close();
    }

    @Test
    void withoutASessionALostResponseGivesAnUnknownOutcome() {
        proxy.lose(1);
        assertThat(client.put("once", "1", PutOption.ifAbsent()))
                .isInstanceOf(Outcome.Unknown.class);
        assertThat(client.get("once").orElseThrow().orElseThrow().text()).isEqualTo("1");
    }

    /** If the write were applied twice, it would be rejected, because the key already exists. */
    @Test
    void inASessionAWriteIsRetriedAndAppliedOnce() {
        try (Session session = client.session()) {
            proxy.lose(3);
            EntryId written = session.put("twice", "1", PutOption.ifAbsent()).orElseThrow();
            assertThat(proxy.left()).isZero();
            assertThat(client.get("twice").orElseThrow().orElseThrow().version())
                    .isEqualTo(written.index());
        }
    }

    @Test
    void anAppliedWriteIsUnknownWhenTheNextNodeRejectsIt() {
        for (int status : List.of(400, 401, 410, 413)) {
            try (Session session = client.session()) {
                proxy.lose(1);
                proxy.thenReject(status);
                assertThat(session.put("doubt/" + status, "1"))
                        .as("status %d", status)
                        .isInstanceOf(Outcome.Unknown.class);
                assertThat(client.get("doubt/" + status).orElseThrow()).isPresent();
            }
        }
    }

    @Test
    void aRejectionThatTheSessionRemembersIsFinal() {
        try (Session session = client.session()) {
            session.put("taken", "1").orElseThrow();
            proxy.lose(1);
            assertThat(session.put("taken", "2", PutOption.ifAbsent()))
                    .isInstanceOf(Outcome.Rejected.class);
        }
    }

    @Test
    void threadsShareASession() {
        try (Session session = client.session()) {
            proxy.lose(5);
            List<EntryId> written =
                    IntStream.range(0, 50)
                            .parallel()
                            .mapToObj(i -> session.put("s/" + i, "v", PutOption.ifAbsent()))
                            .map(Outcome::orElseThrow)
                            .toList();
            assertThat(written).doesNotHaveDuplicates().hasSize(50);
        }
    }

    @Test
    void aClosedSessionWritesNothing() {
        Session session = client.session();
        session.put("closed", "1").orElseThrow();
        session.close();
        assertThat(session.put("closed", "2")).isInstanceOf(Outcome.Rejected.class);
        assertThat(client.get("closed").orElseThrow().orElseThrow().text()).isEqualTo("1");
    }

    @Test
    @Tag("ci")
    void theRejectionAtTheSessionLimitAdvisesSharingOne() {
        List<Session> sessions = new ArrayList<>();
        try {
            do {
                assertThat(sessions).hasSizeLessThanOrEqualTo(SESSIONS_MAX);
                sessions.add(client.session());
            } while (!isOneTooMany(sessions.get(sessions.size() - 1)));
        } finally {
            sessions.forEach(Session::close);
        }
    }

    /** The client retries until its timeout, and learns the reason only from a timely response. */
    private static boolean isOneTooMany(Session session) {
        for (int millis = 500; millis <= 32_000; millis *= 2) {
            Outcome<EntryId> put = session.withTimeout(Duration.ofMillis(millis)).put("many", "x");
            if (put instanceof Outcome.Done) return false;
            String reason = assertThrows(NotDone.class, put::orElseThrow).getMessage();
            if (reason.contains("share one")) return true;
        }
        throw new AssertionError("the write was neither done nor rejected");
    }
}
