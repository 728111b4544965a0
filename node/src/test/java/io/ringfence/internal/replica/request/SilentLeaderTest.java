package io.ringfence.internal.replica.request;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node reports its group as serving only while the leader repeats its announcement. */
class SilentLeaderTest {
    private static final Duration REPEATED = Duration.ofSeconds(2);
    private static final Duration LONG_SILENCE = Duration.ofSeconds(5);
    private static final ServingState SERVING = new ServingState.Serving(Term.of(3));
    private static final ServingState CUT_OFF =
            new ServingState.NotServing("this node receives no heartbeats from the leader");

    private final Config config =
            RingfenceConfig.load(
                    ManualTime.config()
                            .withFallback(
                                    ConfigFactory.parseString(
                                            "ringfence.replica = r1,"
                                                    + " akka.actor.provider = local")));
    private final ActorTestKit kit = ActorTestKit.create("test", config);
    private final ManualTime time = ManualTime.get(kit.system());
    private final GroupContext shared =
            Contexts.of(Roster.of("g", "r1"), config, GroupClock.system(), new PublishedState());
    private final ActorRef<RouterMessage> router =
            kit.spawn(RouterActor.create(shared, Backlogs.of(kit.system())));
    private final TestProbe<ServingState> told = kit.createTestProbe();
    private final TestProbe<LeaderMessage> leader = kit.createTestProbe();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private void leaderSaysThatItServes() {
        router.tell(new RouterMessage.ServingChanged(Term.of(3), SERVING, leader.getRef(), false));
    }

    private void begin() {
        leaderSaysThatItServes();
        router.tell(new RouterMessage.SubscribeServing(told.getRef()));
        told.expectMessage(SERVING);
    }

    @Test
    void repeatedAnnouncementsKeepTheGroupServing() {
        begin();
        for (int i = 0; i < 10; i++) {
            time.expectNoMessageFor(REPEATED, told);
            leaderSaysThatItServes();
        }
        assertThat(shared.published().serving()).isEqualTo(SERVING);
    }

    @Test
    void aPausedNodeDistrustsStaleAnnouncements() {
        begin();
        time.timePasses(LONG_SILENCE);
        told.expectMessage(CUT_OFF);
        // Sent before the others moved on without this node, and read only now.
        leaderSaysThatItServes();
        time.expectNoMessageFor(REPEATED, told);
        assertThat(shared.published().serving()).isEqualTo(CUT_OFF);

        leaderSaysThatItServes();
        told.expectMessage(SERVING);
    }
}
