package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.HttpGroup;
import io.ringfence.internal.client.Deadline;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** An interrupted thread stops waiting for requests, but still releases its resources. */
class InterruptedThreadTest {
    private static final int SESSIONS_MAX = 3;
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration WITHIN = Duration.ofSeconds(20);

    private static HttpGroup node;
    private static RegistryClient client;

    @BeforeAll
    static void connect() {
        node = HttpGroup.serving("ringfence.sessions.open = " + SESSIONS_MAX);
        client = connected();
    }

    private static RegistryClient connected() {
        return RegistryClient.connect(ClientSettings.of(node.url()).withTimeout(WITHIN));
    }

    @AfterEach
    void calm() {
        Thread.interrupted();
    }

    @AfterAll
    static void end() {
        client.close();
        node.close();
    }

    private static void assertStillInterrupted() {
        assertThat(Thread.interrupted()).isTrue();
    }

    private static void assertFree(String lease) {
        assertThat(client.holder(lease).orElseThrow()).isEmpty();
    }

    @Test
    void anInterruptedThreadStopsWaiting() {
        Thread.currentThread().interrupt();
        assertThat(client.put("interrupted", "x")).isInstanceOf(Outcome.Unknown.class);
        assertStillInterrupted();
    }

    @Test
    void anInterruptedThreadReleasesALease() {
        Lease lease = client.acquire("released", "a", LONG).orElseThrow();
        Thread.currentThread().interrupt();
        assertThat(client.release(lease)).isEqualTo(new Outcome.Done<>(true));
        assertStillInterrupted();
        assertFree("released");
    }

    @Test
    void anInterruptedThreadReleasesALeaseInASession() {
        try (Session session = client.session()) {
            Lease lease = session.acquire("in-session", "a", LONG).orElseThrow();
            Thread.currentThread().interrupt();
            assertThat(session.release(lease)).isEqualTo(new Outcome.Done<>(true));
            assertStillInterrupted();
        }
        assertFree("in-session");
    }

    @Test
    void aPendingReleaseSurvivesAnInterrupt() throws Throwable {
        Lease lease = client.acquire("waiting", "a", LONG).orElseThrow();
        FutureTask<Outcome<Boolean>> release = new FutureTask<>(() -> client.release(lease));
        Thread thread = new Thread(release);
        node.whileDown(
                () -> {
                    thread.start();
                    Deadline deadline = Deadline.in(WITHIN);
                    while (thread.getState() == Thread.State.RUNNABLE && !deadline.isOver()) {
                        Thread.onSpinWait();
                    }
                    thread.interrupt();
                });
        assertThat(release.get(WITHIN.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo(new Outcome.Done<>(true));
        assertFree("waiting");
    }

    @Test
    void anInterruptedThreadClosesAHeldLease() {
        HeldLease lease = client.hold("held", "a", LONG, () -> {}).orElseThrow();
        Thread.currentThread().interrupt();
        lease.close();
        assertStillInterrupted();
        assertFree("held");
    }

    /** Opens more sessions in total than the group allows at a time. */
    @Test
    void anInterruptedThreadClosesAClientWithItsResources() {
        for (int i = 0; i <= SESSIONS_MAX; i++) {
            RegistryClient another = connected();
            another.hold("open", "a", LONG, () -> {}).orElseThrow();
            another.session().put("open", "1").orElseThrow();
            Thread.currentThread().interrupt();
            another.close();
            assertStillInterrupted();
            assertFree("open");
        }
    }

    /** The renewal thread is private, but an application server may interrupt all threads. */
    @Test
    void aLeaseWhoseThreadIsInterruptedIsLostAndReleasedOnClose() throws Exception {
        CountDownLatch lost = new CountDownLatch(1);
        HeldLease lease = client.hold("keeper", "a", LONG, lost::countDown).orElseThrow();
        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("ringfence-lease-keeper"))
                .forEach(Thread::interrupt);
        assertThat(lost.await(WITHIN.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(lease.token()).isEmpty();
        lease.close();
        assertFree("keeper");
    }
}
