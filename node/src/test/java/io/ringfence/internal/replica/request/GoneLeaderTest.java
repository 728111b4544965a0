package io.ringfence.internal.replica.request;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.Effect;
import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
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
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages that a router receives when a leader stops, in every possible order. */
class GoneLeaderTest {
    private static final Config CONFIG =
            RingfenceConfig.load(
                    ConfigFactory.parseString(
                            "ringfence.replica = r1, akka.actor.provider = local"));

    /** The router's inputs. */
    private enum Event {
        /** A client writes. */
        WRITE,
        /** Buffered requests are sent to the leader. */
        DISPATCH,
        /** The first leader's last announcement before it stops. */
        LAST_WORD,
        FIRST_ENDED,
        /** The replica has learnt of the next leader. */
        SECOND_LEARNT,
        SECOND_SERVES
    }

    /** One router, which knows the first leader. */
    private static final class Story {
        private final TestInbox<LeaderMessage> first = TestInbox.create("first");
        private final TestInbox<LeaderMessage> second = TestInbox.create("second");
        private final List<Outcome<Payload>> outcomes = new ArrayList<>();
        private final PublishedState published = new PublishedState();
        private final GroupContext shared =
                Contexts.of(Roster.of("g", "r1"), CONFIG, GroupClock.system(), published);
        private final BehaviorTestKit<RouterMessage> router =
                BehaviorTestKit.create(
                        Behaviors.setup(
                                c -> RouterActor.create(shared, new Backlogs(c.getSystem()))));

        private final RouterMessage lastWord;

        /** If {@code moves}, the first leader hands over; otherwise it is killed. */
        private Story(boolean moves) {
            serves(3, first);
            ServingState last =
                    moves
                            ? new ServingState.NotServing("it hands over")
                            : new ServingState.Serving(Term.of(3));
            lastWord = new RouterMessage.ServingChanged(Term.of(3), last, first.getRef(), moves);
        }

        private void serves(long epoch, TestInbox<LeaderMessage> leader) {
            ServingState serving = new ServingState.Serving(Term.of(epoch));
            router.run(
                    new RouterMessage.ServingChanged(
                            Term.of(epoch), serving, leader.getRef(), false));
        }

        private long handedToFirst() {
            return first.getAllReceived().stream()
                    .filter(m -> m instanceof LeaderMessage.Request r && r.operation().isWrite())
                    .count();
        }

        private void read(Event event) {
            switch (event) {
                case WRITE ->
                        router.run(
                                new RouterMessage.Take(
                                        new ClientRequest(
                                                new Operation.Command(Payload.EMPTY),
                                                Duration.ofDays(1),
                                                outcomes::add)));
                case DISPATCH -> dispatch();
                case LAST_WORD -> router.run(lastWord);
                case FIRST_ENDED -> router.run(new RouterMessage.LeaderEnded(first.getRef()));
                case SECOND_LEARNT ->
                        router.run(new RouterMessage.LeaderLearnt(Term.of(4), second.getRef()));
                case SECOND_SERVES -> serves(4, second);
            }
        }

        /** Delivers the messages that the router sent to itself. */
        private void dispatch() {
            for (RouterMessage own : router.selfInbox().getAllReceived()) router.run(own);
        }

        /** Delivers the messages that the router scheduled. */
        private void timePasses() {
            for (Effect effect : router.getAllEffects()) {
                if (effect instanceof Effect.Scheduled<?> planned) {
                    router.run((RouterMessage) planned.message());
                }
            }
        }
    }

    private static void everyOrder(List<Event> read, List<Event> left, List<List<Event>> all) {
        if (left.isEmpty()) all.add(read);
        for (Event next : left) {
            // There is nothing to dispatch before a write.
            if (next == Event.DISPATCH && left.contains(Event.WRITE)) continue;
            List<Event> more = new ArrayList<>(read);
            more.add(next);
            List<Event> fewer = new ArrayList<>(left);
            fewer.remove(next);
            everyOrder(more, fewer, all);
        }
    }

    @ParameterizedTest(name = "the first leader moves: {0}")
    @ValueSource(booleans = {false, true})
    @DisplayName("L14 A write never waits for a stopped leader, in any message order")
    void noRequestIsSentToAStoppedLeader(boolean moves) {
        List<List<Event>> orders = new ArrayList<>();
        everyOrder(List.of(), List.of(Event.values()), orders);
        assertThat(orders).hasSize(360);
        for (List<Event> order : orders) {
            Story story = new Story(moves);
            boolean gone = false;
            for (Event event : order) {
                story.read(event);
                gone |= event == Event.FIRST_ENDED;
                assertThat(story.handedToFirst())
                        .as("handed to the first leader at %s in %s", event, order)
                        .isLessThanOrEqualTo(gone ? 0 : 1);
            }
            story.dispatch();
            story.timePasses();
            // Either the write went to the first leader and failed with it, or the second has it.
            int settled = story.outcomes.size() + story.second.getAllReceived().size();
            assertThat(settled).as("settled, or with the second, after %s", order).isEqualTo(1);
            assertThat(story.published.serving())
                    .as("after %s", order)
                    .isEqualTo(new ServingState.Serving(Term.of(4)));
        }
    }
}
