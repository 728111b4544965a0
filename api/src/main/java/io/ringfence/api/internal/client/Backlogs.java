package io.ringfence.api.internal.client;

import akka.actor.ActorSelection;
import akka.actor.Address;
import akka.actor.Identify;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import akka.pattern.Patterns;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the bytes that were sent to each other node, and that have not arrived yet. Artery limits
 * its queues by count only, so senders ask here first. A probe follows the messages through the
 * same queue, and its response shows that they have left it (ADR 0063). Thread-safe.
 */
public final class Backlogs implements Extension {
    /** The limit unless the node's budget has more, so that a healthy peer can take a burst. */
    public static final long BYTES_MIN = 8 << 20;

    /** Smaller messages are not counted: Artery's limit on their number is enough. */
    private static final int COUNTED_BYTES_MIN = 1_024;

    /** The bytes between two probes. */
    private static final long PROBED_BYTES = 512 << 10;

    /** A dropped reply leaves its command unknown, so such replies get this many times the room. */
    private static final int COMMAND_FACTOR = 4;

    /** Starts the names that Akka gives to message adapters. */
    private static final String ADAPTER = "$$";

    private static final long RETRY_MILLIS = 100;
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private static final FactoryId<Backlogs> ID = new FactoryId<>(Backlogs::new);

    private final ActorSystem<?> system;
    private final Map<Address, Backlog> all = new ConcurrentHashMap<>();
    private volatile long bytesMax = BYTES_MIN;

    /** Senders share the instance of {@link #of}. */
    public Backlogs(ActorSystem<?> system) {
        this.system = system;
    }

    public static Backlogs of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Sets the limit for each peer. */
    public void limit(long bytes) {
        bytesMax = bytes;
    }

    /** Whether nothing large should be sent to that actor's node now. */
    public boolean isFull(ActorRef<?> to) {
        return bytes(to) >= bytesMax;
    }

    /** Whether the backlog is full, and its node has left a probe unanswered too. */
    public boolean isStalled(ActorRef<?> to) {
        Backlog backlog = all.get(to.path().address());
        return backlog != null && backlog.silent && isFull(to);
    }

    private long bytes(ActorRef<?> to) {
        Backlog backlog = all.get(to.path().address());
        return backlog == null ? 0 : backlog.bytes;
    }

    /** Records a message of that size. */
    public void sent(ActorRef<?> to, long bytes) {
        if (bytes < COUNTED_BYTES_MIN) return;
        Address address = to.path().address();
        if (address.hasGlobalScope()) all.computeIfAbsent(address, Backlog::new).add(to, bytes);
    }

    /**
     * Records an outcome that is about to be sent, and returns it. If its reply does not fit into
     * the backlog, returns a small outcome that says so.
     */
    public Outcome<Payload> admit(ActorRef<?> to, Outcome<Payload> outcome, boolean isWrite) {
        if (!(outcome instanceof Outcome.Done<Payload> done)) return outcome;
        int size = done.result().size();
        if (size < COUNTED_BYTES_MIN) return outcome;
        long queued = bytes(to);
        if (queued < (isWrite ? COMMAND_FACTOR * bytesMax : bytesMax)) {
            sent(to, size);
            return outcome;
        }
        String why = queued + " bytes wait to be sent to " + to.path().address();
        return isWrite
                ? new Outcome.Unknown<>("applied, but its reply was dropped: " + why)
                : new Outcome.Rejected<>(
                        new Rejection.Overloaded(RETRY_MILLIS, "overloaded: " + why, false));
    }

    /**
     * Every actor of every release responds to this message. A message adapter is no actor, and
     * does not, so the actor that has its mailbox is asked.
     */
    private CompletionStage<Object> probe(ActorRef<?> recipient) {
        Identify probe = new Identify("backlog");
        if (!recipient.path().name().startsWith(ADAPTER)) {
            return Patterns.ask(Adapter.toClassic(recipient), probe, PROBE_TIMEOUT);
        }
        ActorSelection owner = Adapter.toClassic(system).actorSelection(recipient.path().parent());
        return Patterns.ask(owner, probe, PROBE_TIMEOUT);
    }

    /** A node that has left the cluster is not probed any more. */
    private boolean isMember(Address address) {
        Cluster cluster = Cluster.get(system);
        if (cluster.isTerminated()) return false;
        for (Member member : cluster.state().getMembers()) {
            if (member.address().equals(address)) return true;
        }
        return false;
    }

    /** The backlog of one node, with at most one probe in flight. */
    private final class Backlog {
        private final Address address;
        private volatile long bytes;
        private volatile boolean silent;
        private ActorRef<?> recipient;
        private boolean probing;

        Backlog(Address address) {
            this.address = address;
        }

        synchronized void add(ActorRef<?> to, long more) {
            bytes = bytes + more;
            recipient = to;
            probeIfDue();
        }

        private void probeIfDue() {
            if (probing || bytes < PROBED_BYTES) return;
            probing = true;
            long covered = bytes;
            probe(recipient)
                    .whenCompleteAsync(
                            (response, failure) -> onProbed(covered, failure == null),
                            Runnable::run);
        }

        private synchronized void onProbed(long covered, boolean arrived) {
            probing = false;
            silent = !arrived;
            if (arrived) bytes = bytes - covered;
            if (arrived || isMember(address)) probeIfDue();
            else all.remove(address, this);
        }
    }
}
