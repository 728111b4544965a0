package io.ringfence.internal.replica.core;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.ReplicaMessage.Deliver;
import io.ringfence.internal.replica.message.ReplicaMessage.DeliverAll;
import io.ringfence.internal.replica.message.ReplicaMessage.Initialize;
import io.ringfence.internal.replica.message.ReplicaMessage.Next;
import io.ringfence.internal.replica.message.ReplicaMessage.ToMachine;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Holds messages back while the replica writes or recovers, and then delivers them in order, one by
 * one. Akka's own stash handles such messages by recursion: about 480 of them behind one slow write
 * overflow the stack and crash the JVM (akka-core#29933, fixed in 2.9).
 */
final class Inbox extends BehaviorInterceptor<ReplicaMessage, ReplicaMessage> {
    /** How many messages may wait, and how many bytes of entries and chunks. */
    record Capacity(int messages, LongSupplier bytes) {
        static Capacity of(GroupContext shared) {
            return new Capacity(
                    shared.settings().stashCapacity(),
                    () -> shared.budget().inboxBytes(shared.settings().leader()));
        }
    }

    private final ActorRef<ReplicaMessage> self;
    private final Capacity capacity;
    private final Consumer<ToMachine> machine;
    private final Consumer<List<Message.Append>> ahead;
    private final Queue<ReplicaMessage> waiting = new ArrayDeque<>();
    private final Runnable ended;
    private long waitingBytes;
    private boolean open;
    private boolean wakeUpPending;

    /** The replica has read its journal. */
    private boolean recovered;

    private Optional<String> lost = Optional.empty();

    /**
     * The inbox starts closed.
     *
     * @param capacity further messages become dead letters. Entries and chunks are sent again
     * @param machine receives the messages for the state machine, without delay
     * @param ahead receives all queued appends in order, whenever another one arrives
     * @param ended called when the replica stops, or restarts with other data
     */
    Inbox(
            ActorRef<ReplicaMessage> self,
            Capacity capacity,
            Consumer<ToMachine> machine,
            Consumer<List<Message.Append>> ahead,
            Runnable ended) {
        super(ReplicaMessage.class);
        this.self = self;
        this.capacity = capacity;
        this.machine = machine;
        this.ahead = ahead;
        this.ended = ended;
    }

    /** The replica starts to replay its journal again. */
    void recover() {
        open = false;
        recovered = false;
    }

    /** A write starts. */
    void close() {
        open = false;
    }

    /** The write or the recovery has completed. */
    void open() {
        open = true;
        recovered = true;
        lost.ifPresent(cause -> self.tell(new OwnedReplica.Lost(cause)));
        scheduleNext();
    }

    private void scheduleNext() {
        if (!open || wakeUpPending || waiting.isEmpty()) return;
        wakeUpPending = true;
        self.tell(new Next());
    }

    @Override
    public Behavior<ReplicaMessage> aroundReceive(
            TypedActorContext<ReplicaMessage> context,
            ReplicaMessage command,
            ReceiveTarget<ReplicaMessage> replica) {
        if (command instanceof Initialize) return replica.apply(context, command);
        if (command instanceof ToMachine m) {
            machine.accept(m);
            return Behaviors.same();
        }
        if (command instanceof Next) return takeNext(context, replica);
        if (command instanceof OwnedReplica.Lost m) return lose(m.cause());
        if (open && waiting.isEmpty()) return take(context, command, replica);
        long bytes = bytes(command);
        if (waiting.size() < capacity.messages()
                && (bytes == 0 || waitingBytes < capacity.bytes().getAsLong())) {
            waiting.add(command);
            waitingBytes += bytes;
            if (isAppend(command)) offerAppends(new ArrayList<>());
        } else {
            context.asJava().getSystem().deadLetters().tell(command);
        }
        return Behaviors.same();
    }

    /** Akka limits concurrent recoveries, so a running one must finish before the restart. */
    private Behavior<ReplicaMessage> lose(String cause) {
        if (recovered) throw new OwnedReplica.DataLost(cause);
        lost = Optional.of(cause);
        return Behaviors.same();
    }

    @Override
    public Behavior<ReplicaMessage> aroundSignal(
            TypedActorContext<ReplicaMessage> context,
            Signal signal,
            SignalTarget<ReplicaMessage> replica) {
        if (signal instanceof PreRestart || signal instanceof PostStop) ended.run();
        return replica.apply(context, signal);
    }

    private Behavior<ReplicaMessage> takeNext(
            TypedActorContext<ReplicaMessage> context, ReceiveTarget<ReplicaMessage> replica) {
        wakeUpPending = false;
        // The wake-up may stem from the inbox before a restart, whose messages are gone.
        if (!open || waiting.isEmpty()) return Behaviors.same();
        Behavior<ReplicaMessage> after = take(context, next(), replica);
        scheduleNext();
        return after;
    }

    /** If the message starts a write, committed entries are applied without waiting for it. */
    private Behavior<ReplicaMessage> take(
            TypedActorContext<ReplicaMessage> context,
            ReplicaMessage command,
            ReceiveTarget<ReplicaMessage> replica) {
        Behavior<ReplicaMessage> after = replica.apply(context, command);
        if (!open) offerAppends(addAppend(newest(command), new ArrayList<>()));
        return after;
    }

    private static ReplicaMessage newest(ReplicaMessage taken) {
        if (!(taken instanceof DeliverAll all)) return taken;
        return all.messages().get(all.messages().size() - 1);
    }

    /** Offers those appends, followed by the waiting ones. */
    private void offerAppends(List<Message.Append> appends) {
        for (ReplicaMessage each : waiting) addAppend(each, appends);
        ahead.accept(appends);
    }

    private static List<Message.Append> addAppend(
            ReplicaMessage command, List<Message.Append> appends) {
        if (command instanceof Deliver m && m.message() instanceof Message.Append append) {
            appends.add(append);
        }
        return appends;
    }

    /** Appends that waited together are written together. */
    private ReplicaMessage next() {
        List<Deliver> run = new ArrayList<>();
        while (waiting.peek() instanceof Deliver m && follows(m, run)) {
            run.add(m);
            remove();
        }
        if (run.isEmpty()) return remove();
        return run.size() == 1 ? run.get(0) : new DeliverAll(run);
    }

    private ReplicaMessage remove() {
        ReplicaMessage first = waiting.remove();
        waitingBytes -= bytes(first);
        return first;
    }

    private static long bytes(ReplicaMessage command) {
        long bytes = 0;
        if (command instanceof Deliver m && m.message() instanceof Message.Append append) {
            for (Entry entry : append.entries()) bytes += entry.sizeBytes();
        } else if (command instanceof ReplicaMessage.DeliverChunk m
                && m.snapshotChunkMessage() instanceof SnapshotChunkMessage.ChunkFetched chunk) {
            bytes = chunk.bytes().size();
        }
        return bytes;
    }

    private static boolean follows(Deliver m, List<Deliver> run) {
        return isAppend(m) && (run.isEmpty() || run.get(0).leader().equals(m.leader()));
    }

    private static boolean isAppend(ReplicaMessage command) {
        return command instanceof Deliver m && m.message() instanceof Message.Append;
    }
}
