package io.ringfence.internal.replica.context;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TicksTest {
    private static final String WAKE = "wake";
    private static final String CALM = "calm";
    private static final String BUSY = "busy";
    private static final Duration TICK = Duration.ofMillis(50);

    private final Config config =
            RingfenceConfig.load(
                    ManualTime.config()
                            .withFallback(
                                    ConfigFactory.parseString(
                                            "ringfence.replica = r1,"
                                                    + " akka.actor.provider = local")));
    private final ActorTestKit kit = ActorTestKit.create("test", config);
    private final ManualTime time = ManualTime.get(kit.system());
    private final TestProbe<String> heard = kit.createTestProbe();
    private final GroupContext shared =
            Contexts.of(Roster.of("g", "r1"), config, GroupClock.system(), new PublishedState());

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private final Duration beat = Duration.ofMillis(shared.settings().leader().heartbeatMillis());

    /** Forwards every message and tick to the probe. */
    private Behavior<String> ticking() {
        return Behaviors.withTimers(
                timers -> {
                    Ticks<String> ticks = new Ticks<>(timers, WAKE, shared);
                    ticks.start();
                    return Behaviors.receiveMessage(
                            message -> {
                                if (!message.equals(WAKE)) ticks.afterTick(message.equals(CALM));
                                heard.getRef().tell(message);
                                return Behaviors.same();
                            });
                });
    }

    @Test
    void ticksAreFrequentOnlyWhileWorkIsInFlight() {
        ActorRef<String> actor = kit.spawn(ticking());
        actor.tell(BUSY);
        heard.expectMessage(BUSY);
        time.timePasses(TICK);
        heard.expectMessage(WAKE);
        time.timePasses(TICK);
        heard.expectMessage(WAKE);

        actor.tell(CALM);
        heard.expectMessage(CALM);
        time.expectNoMessageFor(beat.minus(TICK), heard);
        time.timePasses(TICK);
        heard.expectMessage(WAKE);

        actor.tell(BUSY);
        heard.expectMessage(BUSY);
        time.timePasses(TICK);
        heard.expectMessage(WAKE);
    }
}
