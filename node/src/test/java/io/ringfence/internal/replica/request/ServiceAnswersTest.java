package io.ringfence.internal.replica.request;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestInbox;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Consecutive responses to a remote client are sent as one message. */
class ServiceAnswersTest {
    private final Queue<Runnable> later = new ArrayDeque<>();
    private final ServiceAnswers answers = new ServiceAnswers(later::add);
    private final TestInbox<ClientWire.ToService> one = TestInbox.create("one");
    private final TestInbox<ClientWire.ToService> other = TestInbox.create("other");

    private static ClientWire.Response answer(long id) {
        return new ClientWire.Response(id, new Outcome.Done<>(Payload.EMPTY, EntryId.of(1, id)));
    }

    @Test
    void waitingResponsesAreBatchedPerClient() {
        answers.add(one.getRef(), answer(1));
        answers.add(other.getRef(), answer(2));
        answers.add(one.getRef(), answer(3));
        assertThat(one.hasMessages()).isFalse();
        assertThat(later).hasSize(1);
        later.remove().run();
        assertThat(one.getAllReceived())
                .containsExactly(new ClientWire.ResponseBatch(List.of(answer(1), answer(3))));
        assertThat(other.getAllReceived()).containsExactly(answer(2));
        answers.add(one.getRef(), answer(4));
        assertThat(later).hasSize(1);
    }

    @Test
    void responsesAreSentAtOnceDuringTermination() {
        ServiceAnswers last =
                new ServiceAnswers(
                        work -> {
                            throw new RejectedExecutionException("ended");
                        });
        last.add(one.getRef(), answer(1));
        last.add(one.getRef(), answer(2));
        assertThat(one.getAllReceived()).containsExactly(answer(1), answer(2));
    }
}
