package io.ringfence.internal.replica.core;

import static io.ringfence.internal.replica.core.Messages.append;
import static io.ringfence.internal.replica.core.Messages.probe;
import static io.ringfence.internal.replica.core.Messages.vote;
import static io.ringfence.internal.replica.core.ReplicaFixture.L1;
import static io.ringfence.internal.replica.core.ReplicaFixture.L2;
import static io.ringfence.internal.replica.core.ReplicaFixture.ROSTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.persistence.Ownership;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A replica's actor sends no response until it has proven that this process owns the data. */
class OwnershipTest {
    private final Asked asked = new Asked();
    private final ReplicaFixture r1 = new ReplicaFixture(asked);

    /** Proves ownership only when the test allows it. */
    private static final class Asked implements Ownership {
        private final List<Runnable> waiting = new ArrayList<>();

        @Override
        public synchronized void prove(Runnable then) {
            waiting.add(then);
        }

        @Override
        public CompletionStage<String> lost() {
            return new CompletableFuture<>();
        }

        synchronized int count() {
            return waiting.size();
        }

        synchronized void answer() {
            waiting.forEach(Runnable::run);
            waiting.clear();
        }
    }

    @AfterEach
    void stop() {
        r1.close();
    }

    private void tellAndWait(Message message) {
        int before = asked.count();
        r1.tell(message);
        r1.leader().awaitAssert(() -> assertThat(asked.count()).isGreaterThan(before));
    }

    @Test
    @DisplayName("F18 a durable vote is not sent before ownership is proven")
    void aDurableVoteWaitsForTheProof() {
        r1.incarnation();
        int rows = r1.disk().size();
        tellAndWait(vote(7, L1, ROSTER));
        assertThat(r1.disk().size()).isEqualTo(rows + 1);
        r1.leader().expectNoMessage();
        asked.answer();
        assertThat(r1.answer()).isInstanceOf(Response.Granted.class);
    }

    @Test
    @DisplayName("F18 confirming an epoch needs proof of ownership, although nothing is written")
    void aConfirmationWaitsForTheProof() {
        tellAndWait(vote(7, L1, ROSTER));
        asked.answer();
        r1.answer();
        tellAndWait(new Message.Found(Term.of(7), L1, r1.founding(7)));
        asked.answer();
        r1.answer();
        tellAndWait(Messages.open(7, L1, r1.view().state().founding().orElseThrow()));
        asked.answer();
        r1.answer();
        int rows = r1.disk().size();
        tellAndWait(append(7, L1, EntryId.ZERO, 0));
        tellAndWait(append(6, L2, EntryId.ZERO, 0));
        assertThat(r1.disk().size()).isEqualTo(rows);
        r1.leader().expectNoMessage();
        asked.answer();
        assertThat(r1.answer()).isInstanceOf(Response.Appended.class);
        assertThat(r1.answer()).isInstanceOf(Response.Fenced.class);
    }

    @Test
    @DisplayName("F18 a superseded replica still accepts messages, but does not respond")
    void withoutAProofNothingIsSent() {
        tellAndWait(probe());
        tellAndWait(vote(7, L1, ROSTER));
        tellAndWait(vote(7, L2, ROSTER));
        assertThat(r1.view().state().vote()).contains(L1);
        assertThat(r1.view().state().replica()).isEqualTo(ReplicaId.of("r1"));
        r1.leader().expectNoMessage();
    }
}
