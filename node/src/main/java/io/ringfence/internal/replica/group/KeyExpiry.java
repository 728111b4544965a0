package io.ringfence.internal.replica.group;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaRole;
import io.ringfence.api.Context;
import io.ringfence.api.Outcome;
import io.ringfence.api.StateMachine;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.machines.EphemeralCommand.NextExpiry;
import io.ringfence.machines.Lease;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Deletes the keys of expired leases while the group has no writes. The replicated clock advances
 * only with entries, so the leader's node appends an entry when keys are due. Without such keys it
 * does nothing. A group of {@link Suite#machine} does this automatically, so this class is needed
 * only to see the {@link #state}.
 *
 * <pre>{@code
 * var expiry = new KeyExpiry();
 * var group = Ringfence.get(system).init(Group.of("registry", expiry.machine()).withVoters(..));
 * expiry.keep(system, group);
 * }</pre>
 */
public final class KeyExpiry {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    private static final Duration SUBMIT_TIMEOUT = Duration.ofSeconds(1);

    private final StateMachine<Suite.State, SuiteCommand, SuiteReply> machine =
            Suite.seenIn(this::onState);
    private volatile Optional<Suite.State> lastState = Optional.empty();
    private volatile long dueMillis = Long.MAX_VALUE;
    private volatile ClockReading last = new ClockReading(0, 0, 0);
    private volatile long clockOffsetMillis;

    /** How far this node's wall clock was ahead of the replicated clock, when it last led. */
    private volatile long wallAheadMillis;

    private volatile Optional<Checks> checks = Optional.empty();

    /** The steady time of a command, the sum of the steps before it, and when it was applied. */
    private record ClockReading(long steadyMillis, long stepsMillis, long atNanos) {
        long nowMillis() {
            if (steadyMillis == 0) return 0;
            return steadyMillis + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - atNanos);
        }
    }

    /** {@link Suite#machine}, for the replica of this node. */
    public StateMachine<Suite.State, SuiteCommand, SuiteReply> machine() {
        return machine;
    }

    /** The last state of this node's replica; empty before it has any. */
    public Optional<Suite.State> state() {
        return lastState;
    }

    /**
     * An estimate of the group's steady time, to compare with {@link Lease#expiresAtMillis} in
     * {@link #state}. The last command may be an old one that was replayed, so the wall clock of
     * this node counts too.
     */
    public long steadyMillis() {
        ClockReading reading = last;
        return Math.max(steadyByWallClock(reading) - wallAheadMillis, reading.nowMillis());
    }

    private long steadyByWallClock(ClockReading reading) {
        return System.currentTimeMillis() + clockOffsetMillis - reading.stepsMillis();
    }

    private void onState(Suite.State state, Context context) {
        lastState = Optional.of(state);
        dueMillis = state.ephemeral().lookAtMillis();
        if (context.timeMillis() > 0 && !state.leases().isEmpty()) {
            long steady = context.steadyMillis();
            last = new ClockReading(steady, context.timeMillis() - steady, System.nanoTime());
        }
        checks.ifPresent(Checks::schedule);
    }

    /**
     * Starts checking for expired keys, until the actor system terminates. Every node that hosts
     * the group calls it, once for each of its actor systems.
     *
     * @param group this node's handle of the group that runs {@link #machine}
     */
    public void keep(ActorSystem<?> system, GroupHandle<SuiteCommand, SuiteReply> group) {
        clockOffsetMillis = Settings.of(system.settings().config()).clockOffset().toMillis();
        Checks started = new Checks(system, group);
        checks = Optional.of(started);
        started.schedule();
    }

    /** The checks on one actor system. */
    private final class Checks {
        private final ActorSystem<?> system;
        private final CoordinatedShutdown shutdown;
        private final GroupHandle<SuiteCommand, SuiteReply> group;
        private final AtomicBoolean scheduled = new AtomicBoolean();

        Checks(ActorSystem<?> system, GroupHandle<SuiteCommand, SuiteReply> group) {
            this.system = system;
            this.shutdown = CoordinatedShutdown.get(system);
            this.group = group;
        }

        /** Schedules a check if there are leased keys, and no check is scheduled yet. */
        void schedule() {
            // The replica of the next actor system may apply entries before keep is called again.
            if (dueMillis == Long.MAX_VALUE || isEnding()) return;
            if (!scheduled.compareAndSet(false, true)) return;
            system.scheduler().scheduleOnce(CHECK_INTERVAL, this::check, system.executionContext());
        }

        /** The scheduler stops, and then throws, before the actor system has terminated. */
        private boolean isEnding() {
            return shutdown.getShutdownReason().isPresent()
                    || system.whenTerminated().isCompleted();
        }

        private void check() {
            scheduled.set(false);
            if (steadyMillis() >= dueMillis) expire(group);
            schedule();
        }
    }

    /** A failed attempt is repeated, because the keys stay due until they are gone. */
    private void expire(GroupHandle<SuiteCommand, SuiteReply> group) {
        group.status()
                .thenAccept(
                        status -> {
                            if (status.replicaRole() == ReplicaRole.LEADER) {
                                group.submit(new NextExpiry(), SUBMIT_TIMEOUT)
                                        .thenAccept(this::onOutcome);
                            }
                        });
    }

    /** The reading is fresh now, so a wrong wall clock causes no further entries. */
    private void onOutcome(Outcome<SuiteReply> outcome) {
        if (!(outcome instanceof Outcome.Done) || dueMillis == Long.MAX_VALUE) return;
        ClockReading fresh = last;
        wallAheadMillis = steadyByWallClock(fresh) - fresh.nowMillis();
    }
}
