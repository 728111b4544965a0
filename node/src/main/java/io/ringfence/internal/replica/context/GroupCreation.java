package io.ringfence.internal.replica.context;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.protocol.internal.message.Consent;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * This node's part in the creation of one empty group (ADR 0087). An operator's request is kept
 * only in memory, and only until its deadline, so that it cannot apply to a later start.
 * Thread-safe.
 */
public final class GroupCreation {
    private record All(Map<String, GroupCreation> groups) implements Extension {}

    private static final FactoryId<All> ID =
            new FactoryId<>(any -> new All(new ConcurrentHashMap<>()));

    private final AtomicBoolean created = new AtomicBoolean();
    private volatile Consent unasked = Consent.TACIT;
    private volatile Deadline requestedUntil = Deadline.after(Duration.ZERO);
    private volatile Runnable onCreated = () -> {};
    private volatile boolean leftOutOfRestore;

    private GroupCreation() {}

    public static GroupCreation of(ActorSystem<?> system, String group) {
        return ID.apply(system).groups().computeIfAbsent(group, any -> new GroupCreation());
    }

    /** What the replica tells candidates while its log is empty. */
    public Consent consent() {
        return requestedUntil.isOver() ? unasked : Consent.REQUESTED;
    }

    /** Sets the consent that applies without an operator's request. */
    public void unasked(Consent consent) {
        unasked = consent;
    }

    public synchronized void request(Deadline until) {
        if (until.left().compareTo(requestedUntil.left()) > 0) requestedUntil = until;
    }

    /** The action runs on the replica's actor, at most once. */
    public void onCreated(Runnable action) {
        onCreated = action;
    }

    /** Called when the replica is asked to bootstrap an empty group. */
    public void created() {
        if (!created.getAndSet(true)) onCreated.run();
    }

    public boolean isCreated() {
        return created.get();
    }

    public void markLeftOutOfRestore() {
        leftOutOfRestore = true;
    }

    /** Whether other groups were restored into this node's directory, and this one was not. */
    public boolean isLeftOutOfRestore() {
        return leftOutOfRestore;
    }
}
