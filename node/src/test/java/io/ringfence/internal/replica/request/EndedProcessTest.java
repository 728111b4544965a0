package io.ringfence.internal.replica.request;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.Effect;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** How a router treats a leader whose process has exited, while its node is still a member. */
class EndedProcessTest {
    private static final Operation COMMAND = new Operation.Command(Payload.EMPTY);
    private static final Config CONFIG =
            RingfenceConfig.load(
                    ConfigFactory.parseString(
                            "ringfence.replica = r1, akka.actor.provider = local"));
    private static final Duration OUTCOME_MAX = Duration.ofSeconds(1);

    /** Its address differs from that of a test inbox. */
    private static final ActorTestKit OTHER_NODE = ActorTestKit.create("other", CONFIG);

    private final TestInbox<LeaderMessage> first = TestInbox.create("first");

    /** At the same address as the first. */
    private final TestInbox<LeaderMessage> returned = TestInbox.create("returned");

    private final TestProbe<LeaderMessage> elsewhere = OTHER_NODE.createTestProbe();
    private final List<Outcome<Payload>> outcomes = new ArrayList<>();
    private final PublishedState published = new PublishedState();
    private final GroupContext shared =
            Contexts.of(Roster.of("g", "r1"), CONFIG, GroupClock.system(), published);
    private final BehaviorTestKit<RouterMessage> router =
            BehaviorTestKit.create(
                    Behaviors.setup(c -> RouterActor.create(shared, new Backlogs(c.getSystem()))));

    @AfterAll
    static void stop() {
        OTHER_NODE.shutdownTestKit();
    }

    private void serves(long epoch, ActorRef<LeaderMessage> leader) {
        router.run(new RouterMessage.ServingChanged(Term.of(epoch), serving(epoch), leader, false));
    }

    private static ServingState serving(long epoch) {
        return new ServingState.Serving(Term.of(epoch));
    }

    private void ask(Operation operation) {
        router.run(
                new RouterMessage.Take(
                        new ClientRequest(operation, Duration.ofDays(1), outcomes::add)));
        for (RouterMessage own : router.selfInbox().getAllReceived()) router.run(own);
    }

    private void processEnds() {
        router.run(new RouterMessage.ProcessEnded(first.getRef().path().address().toString()));
    }

    /** Delivers, in order, the messages that the router scheduled within the guaranteed time. */
    private void timePasses() {
        List<Planned> all = planned();
        while (!all.isEmpty()) {
            Planned next = all.remove(0);
            router.run(next.message());
            for (Planned later : planned()) all.add(later.after(next.delay()));
            all.sort(Comparator.comparing(Planned::delay));
            all.removeIf(later -> later.delay().compareTo(OUTCOME_MAX) > 0);
        }
    }

    private record Planned(Duration delay, RouterMessage message) {
        private Planned after(Duration earlier) {
            return new Planned(delay.plus(earlier), message);
        }
    }

    private List<Planned> planned() {
        List<Planned> all = new ArrayList<>();
        for (Effect effect : router.getAllEffects()) {
            if (effect instanceof Effect.Scheduled<?> e) {
                all.add(new Planned(e.duration(), (RouterMessage) e.message()));
            }
        }
        all.sort(Comparator.comparing(Planned::delay));
        return all;
    }

    private static long submitted(TestInbox<LeaderMessage> leader) {
        return leader.getAllReceived().stream()
                .filter(m -> m instanceof LeaderMessage.Request r && r.operation().isWrite())
                .count();
    }

    @Test
    void itsRequestsCompleteAndNewOnesWaitForTheNextLeader() {
        serves(3, first.getRef());
        ask(COMMAND);
        ask(new Operation.Query(Payload.EMPTY, Consistency.LINEARIZABLE));
        processEnds();
        ask(COMMAND);
        timePasses();
        assertThat(outcomes).hasSize(1).allMatch(o -> o instanceof Outcome.Unknown<Payload>);
        assertThat(submitted(first)).isEqualTo(1);

        serves(4, elsewhere.getRef());
        elsewhere.expectMessageClass(LeaderMessage.Batch.class);
    }

    @Test
    void itsRequestsCompleteEvenIfTheNextLeaderAnnouncedItselfFirst() {
        serves(3, first.getRef());
        ask(COMMAND);
        serves(4, elsewhere.getRef());
        ask(COMMAND);
        processEnds();
        timePasses();
        assertThat(outcomes).hasSize(1).allMatch(o -> o instanceof Outcome.Unknown<Payload>);
        elsewhere.expectMessageClass(LeaderMessage.Request.class);
        assertThat(published.serving()).isEqualTo(serving(4));
    }

    @Test
    void responsesSentBeforeTheExitCount() {
        serves(3, first.getRef());
        ask(COMMAND);
        long id = ((LeaderMessage.Request) first.receiveMessage()).id();
        processEnds();
        Outcome<Payload> done = new Outcome.Done<>(Payload.EMPTY, EntryId.of(3, 7));
        router.run(new RouterMessage.Settled(id, done));
        timePasses();
        assertThat(outcomes).containsExactly(done);
    }

    @Test
    void itsLateAnnouncementsAreIgnoredEvenIfAnotherProcessExitsToo() {
        serves(3, first.getRef());
        processEnds();
        String other = elsewhere.getRef().path().address().toString();
        router.run(new RouterMessage.ProcessEnded(other));
        serves(3, first.getRef());
        ask(COMMAND);
        assertThat(submitted(first)).isZero();
    }

    @Test
    void itIsFollowedAgainIfItIsAliveAfterAll() {
        serves(3, first.getRef());
        processEnds();
        timePasses();
        assertThat(published.serving()).isInstanceOf(ServingState.NotServing.class);
        serves(3, first.getRef());
        ask(COMMAND);
        timePasses();
        assertThat(submitted(first)).isEqualTo(1);
        assertThat(outcomes).isEmpty();
        assertThat(published.serving()).isEqualTo(serving(3));
    }

    @Test
    void theNextLeaderAtTheSameAddressIsFollowedAtOnce() {
        serves(3, first.getRef());
        ask(COMMAND);
        processEnds();
        serves(4, returned.getRef());
        ask(COMMAND);
        String address = returned.getRef().path().address().toString();
        router.run(new RouterMessage.ProcessReturned(address));
        timePasses();
        assertThat(submitted(returned)).isEqualTo(1);
        assertThat(outcomes).hasSize(1).allMatch(o -> o instanceof Outcome.Unknown<Payload>);
        assertThat(published.serving()).isEqualTo(serving(4));
    }

    /** It started to lead just before its process exited, and is discovered only afterwards. */
    @Test
    @DisplayName("A leader that is discovered only after its exit holds no request either")
    void aLeaderDiscoveredAfterItsExitHoldsNoRequest() {
        processEnds();
        serves(3, first.getRef());
        ask(COMMAND);
        timePasses();
        assertThat(outcomes).hasSize(1).allMatch(o -> o instanceof Outcome.Unknown<Payload>);
        assertThat(published.serving()).isInstanceOf(ServingState.NotServing.class);
    }
}
