package io.ringfence.persistence.journal;

import akka.actor.AbstractActor;
import akka.actor.Props;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.persistence.AbstractPersistentActorWithTimers;
import akka.persistence.DeleteMessagesFailure;
import akka.persistence.DeleteMessagesSuccess;
import akka.persistence.DeleteSnapshotsFailure;
import akka.persistence.DeleteSnapshotsSuccess;
import akka.persistence.Recovery;
import akka.persistence.RecoveryCompleted;
import akka.persistence.SaveSnapshotFailure;
import akka.persistence.SaveSnapshotSuccess;
import akka.persistence.SnapshotSelectionCriteria;
import io.ringfence.protocol.replica.Checkpoint;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores checkpoints and deletes obsolete journal rows in the background of a persistent actor. Of
 * the commands that arrive while it is busy, it runs only the newest.
 */
public final class Deletions extends AbstractBehavior<Deletions.Command> {
    private static final Logger LOG = LoggerFactory.getLogger(Deletions.class);

    /** The pause after a deletion, as a multiple of its duration, so that writes have priority. */
    private static final int PAUSE_FACTOR = 4;

    /** A deletion keeps a CPU of the database busy, for about 5 ms for each MiB. */
    private static final long STEP_BYTES = 2 << 20;

    /** The persistent actor's ids. {@code step} is the maximum number of events per deletion. */
    public record Target(
            String persistenceId, String journalPluginId, String snapshotPluginId, int step) {}

    /** A state that covers all events up to a sequence number. */
    public sealed interface Command {
        long number();

        /** The average size of those events. */
        long eventBytes();
    }

    /** Akka has stored the state. */
    public record Stored(long number, long eventBytes) implements Command {}

    /** The state has to be stored first. */
    public record Store(Checkpoint checkpoint, long eventBytes) implements Command {
        @Override
        public long number() {
            return checkpoint.number();
        }
    }

    private final Target target;
    private Command newest = new Stored(0, 0);
    private long startedUpTo;
    private boolean busy;

    /** All events up to this number are deleted; 0 if unknown. Has one writer at a time. */
    private volatile long erased;

    /** Whether the next command is waiting, because rows arrive faster than they are deleted. */
    private volatile boolean behind;

    private Deletions(ActorContext<Command> context, Target target) {
        super(context);
        this.target = target;
    }

    public static Behavior<Command> of(Target target) {
        return Behaviors.setup(context -> new Deletions(context, target));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Command.class, this::onCommand)
                .onSignal(Terminated.class, ended -> onEraserStopped())
                .build();
    }

    private Behavior<Command> onCommand(Command command) {
        if (command.number() <= newest.number()) return this;
        newest = command;
        behind = busy;
        if (!busy) start(command);
        return this;
    }

    private Behavior<Command> onEraserStopped() {
        busy = false;
        if (newest.number() > startedUpTo) start(newest);
        return this;
    }

    private void start(Command command) {
        busy = true;
        behind = false;
        startedUpTo = command.number();
        newest = new Stored(startedUpTo, 0);
        Props eraser = Props.create(Eraser.class, () -> new Eraser(command));
        Adapter.watch(getContext(), Adapter.actorOf(getContext(), eraser));
    }

    private record Resume() {}

    /**
     * Stores the checkpoint, deletes the events that it covers and older snapshots, and stops. It
     * is a classic actor, because a typed one can only delete by count. It persists no events. All
     * replicas delete at the same time, so it throttles itself.
     *
     * <p>An inner class, because Akka asks for the ids during construction.
     */
    private final class Eraser extends AbstractPersistentActorWithTimers {
        private final Command command;
        private final long upTo;

        /** All events up to this number are deleted. */
        private long deletedUpTo = erased;

        private long requestedNanos;

        Eraser(Command command) {
            this.command = command;
            this.upTo = command.number();
        }

        @Override
        public long snapshotSequenceNr() {
            return upTo;
        }

        @Override
        public String persistenceId() {
            return target.persistenceId();
        }

        @Override
        public String journalPluginId() {
            return target.journalPluginId();
        }

        @Override
        public String snapshotPluginId() {
            return target.snapshotPluginId();
        }

        /** Replays one event to find the first remaining sequence number, if that is unknown. */
        @Override
        public Recovery recovery() {
            return Recovery.create(
                    SnapshotSelectionCriteria.none(), upTo, deletedUpTo == 0 ? 1 : 0);
        }

        @Override
        public AbstractActor.Receive createReceiveRecover() {
            return receiveBuilder()
                    .match(RecoveryCompleted.class, done -> onRecovered())
                    .matchAny(first -> deletedUpTo = lastSequenceNr() - 1)
                    .build();
        }

        @Override
        public AbstractActor.Receive createReceive() {
            return receiveBuilder()
                    .match(SaveSnapshotSuccess.class, saved -> deleteNext())
                    .match(SaveSnapshotFailure.class, failed -> giveUp(failed.cause()))
                    .match(DeleteMessagesSuccess.class, this::onDeleted)
                    .match(Resume.class, resume -> deleteNext())
                    .match(DeleteMessagesFailure.class, failed -> giveUp(failed.cause()))
                    .match(DeleteSnapshotsFailure.class, failed -> giveUp(failed.cause()))
                    .match(DeleteSnapshotsSuccess.class, done -> getContext().stop(getSelf()))
                    .build();
        }

        private void onRecovered() {
            if (command instanceof Store store) saveSnapshot(store.checkpoint());
            else deleteNext();
        }

        private void onDeleted(DeleteMessagesSuccess deleted) {
            deletedUpTo = deleted.toSequenceNr();
            erased = deletedUpTo;
            Duration took = Duration.ofNanos(System.nanoTime() - requestedNanos);
            timers().startSingleTimer(
                            Resume.class,
                            new Resume(),
                            took.multipliedBy(behind ? 0 : PAUSE_FACTOR));
        }

        private void deleteNext() {
            requestedNanos = System.nanoTime();
            long step = Math.min(target.step(), 1 + STEP_BYTES / Math.max(1, command.eventBytes()));
            if (deletedUpTo < upTo) deleteMessages(Math.min(upTo, deletedUpTo + step));
            else deleteSnapshots(SnapshotSelectionCriteria.create(upTo - 1, Long.MAX_VALUE));
        }

        /** The deletion after the next snapshot removes the remaining rows. */
        private void giveUp(Throwable cause) {
            LOG.warn(
                    "{}: journal rows behind a snapshot could not be deleted; they will "
                            + "be after the next one: {}",
                    target.persistenceId(),
                    cause.toString());
            getContext().stop(getSelf());
        }
    }
}
