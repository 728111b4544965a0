package io.ringfence;

import akka.actor.typed.ActorSystem;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.EphemeralCommand.NextExpiry;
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
            Suite.seenAt(this::onState);
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private volatile Optional<Suite.State> lastState = Optional.empty();
    private volatile long dueMillis = Long.MAX_VALUE;
    private volatile ClockReading last = new ClockReading(0, 0);
    private volatile Optional<Runnable> scheduleCheck = Optional.empty();

    /** A reading of the replicated clock, and when it was read. */
    private record ClockReading(long timeMillis, long atNanos) {
        long nowMillis() {
            return timeMillis + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - atNanos);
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

    private void onState(Suite.State state, long timeMillis) {
        lastState = Optional.of(state);
        dueMillis = state.ephemeral().lookAtMillis();
        boolean known = timeMillis > 0;
        if (known && dueMillis != Long.MAX_VALUE) {
            last = new ClockReading(timeMillis, System.nanoTime());
        }
        checkSoon();
    }

    /** Schedules a check if there are leased keys, and no check is scheduled yet. */
    private void checkSoon() {
        Optional<Runnable> check = scheduleCheck;
        if (check.isEmpty() || dueMillis == Long.MAX_VALUE) return;
        if (checkScheduled.compareAndSet(false, true)) check.get().run();
    }

    /**
     * Starts checking for expired keys, until the actor system terminates. Every node that hosts
     * the group calls it, once.
     *
     * @param group this node's handle of the group that runs {@link #machine}
     */
    public void keep(ActorSystem<?> system, GroupHandle<SuiteCommand, SuiteReply> group) {
        long offsetMillis = Settings.of(system.settings().config()).clockOffset().toMillis();
        Runnable check =
                () -> {
                    checkScheduled.set(false);
                    // The replicated clock may be ahead of this node's. It continues from there.
                    long wallMillis = System.currentTimeMillis() + offsetMillis;
                    if (Math.max(wallMillis, last.nowMillis()) >= dueMillis) expire(group);
                    checkSoon();
                };
        scheduleCheck =
                Optional.of(
                        () ->
                                system.scheduler()
                                        .scheduleOnce(
                                                CHECK_INTERVAL, check, system.executionContext()));
        checkSoon();
    }

    /** A failed attempt is repeated, because the keys stay due until they are gone. */
    private static void expire(GroupHandle<SuiteCommand, SuiteReply> group) {
        group.status()
                .thenAccept(
                        status -> {
                            if (status.replicaRole() == ReplicaRole.LEADER) {
                                group.submit(new NextExpiry(), SUBMIT_TIMEOUT);
                            }
                        });
    }
}
