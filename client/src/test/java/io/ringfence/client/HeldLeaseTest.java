package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.HttpGroup;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Leases that the client renews automatically. */
class HeldLeaseTest {
    private static final Duration LASTING = Duration.ofSeconds(6);
    private static final Duration WITHIN = Duration.ofSeconds(30);

    private static HttpGroup node;
    private static RegistryClient client;

    private final CountDownLatch lost = new CountDownLatch(1);

    @BeforeAll
    static void connect() {
        node = HttpGroup.serving();
        client = RegistryClient.connect(ClientSettings.of(node.url()).withTimeout(WITHIN));
    }

    @AfterAll
    static void end() {
        client.close();
        node.close();
    }

    private HeldLease hold(String name) {
        return client.hold(name, "a", LASTING, lost::countDown).orElseThrow();
    }

    private void awaitRenewal(HeldLease lease) throws InterruptedException {
        Duration before;
        do {
            before = lease.left();
            assertThat(lost.await(50, TimeUnit.MILLISECONDS)).as("lost").isFalse();
        } while (lease.left().compareTo(before) <= 0);
    }

    @Test
    void theHolderGivesUpAHundredthOfTheTtl() {
        try (HeldLease lease =
                client.hold("drift", "a", Duration.ofHours(10), () -> {}).orElseThrow()) {
            assertThat(lease.left()).isBetween(Duration.ofHours(9), Duration.ofMinutes(594));
        }
    }

    @Test
    void aLeaseIsRenewedUntilItIsClosed() throws InterruptedException {
        try (HeldLease lease = hold("renewed")) {
            Optional<EntryId> token = lease.token();
            assertThat(token).isPresent();
            awaitRenewal(lease);
            assertThat(lease.token()).isEqualTo(token);
            assertThat(client.hold("renewed", "b", LASTING, () -> {}))
                    .isInstanceOf(Outcome.Rejected.class);
        }
        assertThat(client.holder("renewed").orElseThrow()).isEmpty();
        assertThat(lost.getCount()).isEqualTo(1);
    }

    @Test
    void aFencedLeaseIsReportedAsLost() throws InterruptedException {
        HeldLease lease = hold("fenced");
        client.acquire("fenced", "a", LASTING).orElseThrow();
        assertThat(lost.await(WITHIN.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(lease.token()).isEmpty();
    }

    @Test
    void aLeaseThatCannotBeRenewedIsReportedAsLost() throws Throwable {
        HeldLease lease =
                client.hold("cut-off", "a", Duration.ofSeconds(3), lost::countDown).orElseThrow();
        node.whileDown(
                () -> {
                    assertThat(lost.await(WITHIN.toSeconds(), TimeUnit.SECONDS)).isTrue();
                    assertThat(lease.token()).isEmpty();
                });
    }

    @Test
    void aClosedLeaseHasNoToken() {
        HeldLease lease = hold("closed");
        lease.close();
        assertThat(lease.token()).isEmpty();
        assertThat(client.acquire("closed", "b", LASTING)).isInstanceOf(Outcome.Done.class);
    }
}
