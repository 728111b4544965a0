package io.ringfence.internal.replica.leader;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestInbox;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.LeaderMessage.QueryAnswered;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.metrics.GroupMetrics;
import io.ringfence.internal.replica.metrics.MeterFactory;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.leader.ReadTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each request that reached a leader has exactly one outcome. */
class RequestsTest {
    private static final Outcome<Payload> DONE =
            new Outcome.Done<>(Payload.EMPTY, EntryId.of(5, 2));

    private final MeterFactory meterFactory = new MeterFactory();
    // The router is local, so no node is ever probed.
    private final ResponseBatches answers = new ResponseBatches(new Backlogs(null));
    private final Requests requests =
            new Requests(
                    0,
                    GroupMetrics.of(meterFactory.with("group", "g", "replica", "r1"), "g").leader(),
                    answers);
    private final TestInbox<RouterMessage> router = TestInbox.create();

    /** The outcomes that the router received, batched or not. */
    private List<RouterMessage.Settled> told() {
        answers.send();
        List<RouterMessage.Settled> told = new ArrayList<>();
        for (RouterMessage message : router.getAllReceived()) {
            if (message instanceof RouterMessage.SettledAll m) told.addAll(m.all());
            else told.add((RouterMessage.Settled) message);
        }
        return told;
    }

    private Requests.Caller asker(long id) {
        return new Requests.Caller(id, router.getRef());
    }

    private void accepted(long id, long index) {
        requests.accept(requests.command(asker(id)), EntryId.of(5, index));
    }

    private static LeaderMessage.Result result(long epoch) {
        return result(epoch, false);
    }

    private static LeaderMessage.Result result(long epoch, boolean fencesToken) {
        return new LeaderMessage.Result(EntryId.of(epoch, 2), DONE, fencesToken);
    }

    private static Outcome<Payload> notServing(String reason) {
        return new Outcome.Rejected<>(new Rejection.NotServing(reason));
    }

    @Test
    void aCommandIsAnsweredWhenItsEntryIsApplied() {
        accepted(1, 2);
        requests.applied(result(5));
        requests.applied(result(5));
        assertThat(told()).containsExactly(new RouterMessage.Settled(1, DONE));
        assertThat(requests.isEmpty()).isTrue();
    }

    @Test
    void aFencedTokenIsCountedOnceEvenIfReportedAgain() {
        MeterRegistry registry = new SimpleMeterRegistry();
        meterFactory.addRegistry(registry);
        accepted(1, 2);
        requests.applied(result(6, true));
        requests.applied(result(5, true));
        requests.applied(result(5, true));
        assertThat(registry.get("ringfence.fenced.tokens").counter().count()).isEqualTo(1);
    }

    @Test
    void anotherEntryAtThatIndexIsNotTheAnswer() {
        accepted(1, 2);
        requests.applied(result(6));
        assertThat(told()).isEmpty();
    }

    @Test
    void unsentEntriesAreRejectedAndSentOnesAreUnknown() {
        accepted(1, 2);
        accepted(2, 3);
        requests.query(Payload.EMPTY, asker(3));
        requests.abandon(Index.of(3), "superseded");
        assertThat(told())
                .containsExactlyInAnyOrder(
                        new RouterMessage.Settled(1, new Outcome.Unknown<>("superseded")),
                        new RouterMessage.Settled(2, notServing("superseded")),
                        new RouterMessage.Settled(3, notServing("superseded")));
        assertThat(requests.isEmpty()).isTrue();
    }

    @Test
    void aRequestForANewEpochIsRejectedIfTheLeaderStopsFirst() {
        requests.promotion(asker(1));
        requests.served(EntryId.of(5, 2));
        requests.promotion(asker(2));
        requests.abandonAll("superseded");
        assertThat(told())
                .containsExactly(
                        new RouterMessage.Settled(1, DONE),
                        new RouterMessage.Settled(2, notServing("superseded")));
    }

    @Test
    void anAbandonedQueryGetsNoSecondOutcome() {
        long number = requests.query(Payload.EMPTY, asker(3));
        requests.abandonAll("gone");
        requests.queryCompleted(number, DONE);
        requests.reject(number, new Rejection.NotServing("again"));
        var read = new LeaderAction.AllowRead(number, Index.of(1), ReadTime.ZERO);
        assertThat(requests.queryToRun(read, TestInbox.<QueryAnswered>create().getRef())).isEmpty();
        assertThat(told()).containsExactly(new RouterMessage.Settled(3, notServing("gone")));
    }

    @Test
    void acceptedCommandsAreUnknownWhenTheLeaderStops() {
        accepted(1, 2);
        requests.abandonAll("gone");
        assertThat(told())
                .containsExactly(new RouterMessage.Settled(1, new Outcome.Unknown<>("gone")));
    }
}
