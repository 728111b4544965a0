package io.ringfence.internal.replica.context;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.ringfence.internal.replica.config.Settings;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The groups with a replica on this node. A replica that stops permanently does not affect the
 * others. When the last one stops, the actor system terminates, unless it is the application's.
 * Thread-safe.
 */
public final class HostedGroups {
    private final ActorSystem<?> system;
    private final Set<String> started = new HashSet<>();
    private final Set<String> ended = new HashSet<>();
    private final AtomicInteger partitions = new AtomicInteger();
    private final AtomicInteger tables = new AtomicInteger();
    private volatile int count;

    public HostedGroups(ActorSystem<?> system) {
        this.system = system;
        this.count = HostSetup.of(system).map(host -> host.groups().size()).orElse(1);
    }

    public synchronized void started(String group) {
        started.add(group);
        count = Math.max(count, started.size());
    }

    /** The replicas of partitions come and go, and never end the actor system. */
    public void partitionStarted() {
        partitions.incrementAndGet();
    }

    public void partitionStopped() {
        partitions.decrementAndGet();
    }

    /** One of the started groups is a placement table, whose buffers stay almost empty. */
    public void tableStarted() {
        tables.incrementAndGet();
    }

    /** The number of replicas that divide the node's memory, at least one. */
    public int count() {
        return Math.max(1, count - tables.get() + partitions.get());
    }

    /**
     * Records that the group's replica has stopped permanently.
     *
     * @param reason for the shutdown, if this was the last replica
     * @return whether the actor system keeps running
     */
    public synchronized boolean ended(String group, CoordinatedShutdown.Reason reason) {
        ended.add(group);
        if (Settings.of(system).guest() || ended.size() < count) return true;
        CoordinatedShutdown.get(system).run(reason);
        return false;
    }
}
