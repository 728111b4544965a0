package io.ringfence.clocks;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.Context;
import io.ringfence.internal.replica.group.KeyExpiry;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryReply;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A node's estimate of steady time, by which keys expire and leases are counted. */
class KeyExpiryTest {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private final KeyExpiry expiry = new KeyExpiry();
    private final long now = System.currentTimeMillis();

    /** The estimate after a command, in whole days from now. */
    private long daysAfter(long stampDays, long stepDays) {
        long stamp = now + stampDays * DAY_MILLIS;
        Context context =
                new Context(EntryId.of(1, 1), stamp, 1, stamp - stepDays * DAY_MILLIS, Map.of());
        expiry.machine().apply(expiry.machine().empty(), context, new Acquire("job", "a", 1_000));
        return Math.round((double) (expiry.steadyMillis() - now) / DAY_MILLIS);
    }

    @Test
    void stepsAreSubtractedFromTheWallClock() {
        assertThat(daysAfter(0, 3)).isEqualTo(-3);
    }

    @Test
    void aReplayedCommandDoesNotHoldTheEstimateBack() {
        assertThat(daysAfter(-10, 3)).isEqualTo(-3);
    }

    @Test
    void theEstimateFollowsAGroupThatIsAheadOfTheWallClock() {
        assertThat(daysAfter(10, 3)).isEqualTo(7);
    }

    /** A host replays the log on its next actor system before {@code keep} is called again. */
    @Test
    void aLeasedKeyIsAppliedAfterTheActorSystemOfTheChecksHasTerminated() {
        Config local =
                ConfigFactory.parseString("ringfence.replica = r1, akka.actor.provider = local");
        ActorTestKit ended = ActorTestKit.create(RingfenceConfig.load(local));
        expiry.keep(ended.system(), null);
        ended.shutdownTestKit();
        var machine = expiry.machine();
        Context context = new Context(EntryId.of(1, 1), now, 1, now, Map.of());
        var leased = machine.apply(machine.empty(), context, new Acquire("job", "a", 1_000));
        var put =
                new PutEphemeral(
                        new RegistryCommand.Put("k", new byte[0]), "job", EntryId.of(1, 1));
        assertThat(machine.apply(leased.state(), context, put).reply())
                .isInstanceOf(RegistryReply.Stored.class);
    }
}
