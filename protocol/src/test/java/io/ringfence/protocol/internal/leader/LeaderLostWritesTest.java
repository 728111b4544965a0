package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asRecovering;
import static io.ringfence.protocol.Replicas.asVoter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.message.Message;
import org.junit.jupiter.api.Test;

/** A voter returns without entries that it acknowledged, after a restore or lost writes. */
class LeaderLostWritesTest {
    /** Serving epoch 5; all three acknowledged up to 3. */
    private final LeaderFixture leader =
            LeaderFixture.serving("1/1")
                    .propose(1)
                    .acknowledged(R1, 3)
                    .acknowledged(R2, 3)
                    .acknowledged(R3, 3);

    @Test
    void theVoterIsQuarantinedWithBothIndexesInTheReason() {
        leader.streamUnknown(R2).opened(asVoter(R2), "5/2");
        assertThat(leader.sentTo(R2, Message.Quarantine.class))
                .singleElement()
                .satisfies(
                        said ->
                                assertThat(said.reason())
                                        .contains("r2", "up to 3", "no more than 2"));
    }

    @Test
    void theVoterDoesNotCount() {
        leader.propose(2).acknowledged(R1, 4);
        leader.streamUnknown(R2).opened(asVoter(R2), "5/2");
        leader.acknowledged(R2, 4);
        assertThat(leader.commitIndex()).isEqualTo(3);
        leader.acknowledged(R3, 4);
        assertThat(leader.commitIndex()).isEqualTo(4);
    }

    @Test
    void theQuarantineIsResentUntilTheReplicaIsRecovering() {
        leader.streamUnknown(R2).opened(asVoter(R2), "5/2");
        leader.after(LeaderFixture.SETTINGS.retransmitMillis());
        assertThat(leader.sentTo(R2, Message.OpenStream.class)).hasSize(1);
        leader.opened(asVoter(R2), "5/2");
        assertThat(leader.sentTo(R2, Message.Quarantine.class)).hasSize(1);
        leader.opened(asRecovering(R2), "5/2");
        assertThat(leader.sentTo(R2, Message.Quarantine.class)).isEmpty();
        assertThat(leader.progress(R2).open()).isTrue();
    }

    @Test
    void aVoterWithAllAcknowledgedEntriesContinues() {
        leader.streamUnknown(R2).opened(asVoter(R2), "5/3");
        assertThat(leader.sentTo(R2, Message.Quarantine.class)).isEmpty();
        leader.propose(2).acknowledged(R1, 4).acknowledged(R2, 4);
        assertThat(leader.commitIndex()).isEqualTo(4);
    }

    @Test
    void aVoterThatOnceReturnedIntactIsStillChecked() {
        leader.streamUnknown(R2).opened(asVoter(R2), "5/3");
        leader.streamUnknown(R2).opened(asVoter(R2), "5/2");
        assertThat(leader.sentTo(R2, Message.Quarantine.class)).hasSize(1);
    }

    @Test
    void anEmptyDirectoryIsANewIncarnationAndNotDataLoss() {
        leader.streamUnknown(R2).opened(asRecovering(R2), "0/0");
        assertThat(leader.sentTo(R2, Message.Quarantine.class)).isEmpty();
    }
}
