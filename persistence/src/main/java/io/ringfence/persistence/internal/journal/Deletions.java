package io.ringfence.persistence.internal.journal;

import akka.actor.AbstractActor;
import akka.actor.ActorRef;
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
import io.ringfence.protocol.internal.replica.Checkpoint;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores checkpoints and deletes obsolete journal rows in the background of a persistent actor. Of
 * the commands that arrive while it is busy, it runs only the newest.
 */
public final class Deletions extends AbstractBehavior<Deletions.Command> {
    private static final Logger LOG = LoggerFactory.getLogger(Deletions.class);

    /** The persistent actor's ids. {@code step} is the maximum number of events per deletion. */
    public record Target(
            String persistenceId, String journalPluginId, String snapshotPluginId, int step) {}

    /** A state that covers all events up to a sequence number. */
    public sealed interface Command {
        long number();

        /** About the number of the previous state, behind which rows were last deleted. */
        long earlier();

        /** The average size of those events. */
        long eventBytes();
    }

    /**
     * Akka has stored the state.
     *
     * @param purges whether a purge waits for the deletion
     */
    public record Stored(long number, long earlier, long eventBytes, boolean purges)
            implements Command {}

    /** The state has to be stored first. */
    public record Store(Checkpoint checkpoint, long earlier, long eventBytes) implements Command {
        @Override
        public long number() {
            return checkpoint.number();
        }
    }

    private final Target target;
    private Command newest = new Stored(0, 0, 0, false);
    private long startedUpTo;

    /** Null unless a command is running. */
    private ActorRef eraser;

    private volatile DeletionPace pace = DeletionPace.first(nowMillis());

    /** All events up to this number are deleted; 0 if unknown. Has one writer at a time. */
    private volatile long erased;

    /** Whether the next command is waiting. */
    private volatile boolean superseded;

    /** The events up to this number are deleted without pauses. */
    private volatile long purged;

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
        superseded = eraser != null;
        if (command instanceof Stored stored && stored.purges()) {
            purged = stored.number();
            if (eraser != null) eraser.tell(new Purging(), ActorRef.noSender());
        }
        if (eraser == null) start(command);
        return this;
    }

    private Behavior<Command> onEraserStopped() {
        eraser = null;
        if (newest.number() > startedUpTo) start(newest);
        return this;
    }

    private void start(Command command) {
        superseded = false;
        startedUpTo = command.number();
        pace = pace.next(nowMillis());
        newest = new Stored(startedUpTo, 0, 0, false);
        Props props = Props.create(Eraser.class, () -> new Eraser(command));
        eraser = Adapter.actorOf(getContext(), props);
        Adapter.watch(getContext(), eraser);
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private record Resume() {}

    private record Purging() {}

    /**
     * Stores the checkpoint, deletes older snapshots and the events that it covers, and stops. It
     * is a classic actor, because a typed one can only delete by count. It persists no events.
     *
     * <p>An inner class, because Akka asks for the ids during construction.
     */
    private final class Eraser extends AbstractPersistentActorWithTimers {
        private final Command command;
        private final long upTo;

        /** All events up to this number are deleted. */
        private long deletedUpTo = erased;

        private final boolean searches = deletedUpTo == 0;

        private long dueMillis;

        Eraser(Command command) {
            this.command = command;
            this.upTo = command.number();
            if (searches) deletedUpTo = Math.max(0, Math.min(upTo - 1, command.earlier()));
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

        /**
         * Replays one event to find the first remaining sequence number, if that is unknown. The
         * plugin decodes a whole batch of rows on the actors' thread, so the search ends where that
         * event should be.
         */
        @Override
        public Recovery recovery() {
            return Recovery.create(
                    SnapshotSelectionCriteria.none(), deletedUpTo + 1, searches ? 1 : 0);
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
                    .match(SaveSnapshotSuccess.class, saved -> deleteOlderStates())
                    .match(SaveSnapshotFailure.class, failed -> giveUp(failed.cause()))
                    .match(DeleteMessagesSuccess.class, this::onDeleted)
                    .match(Resume.class, resume -> deleteNext())
                    .match(Purging.class, purging -> endPause())
                    .match(DeleteMessagesFailure.class, failed -> giveUp(failed.cause()))
                    .match(DeleteSnapshotsFailure.class, this::onStatesKept)
                    .match(DeleteSnapshotsSuccess.class, done -> deleteNext())
                    .build();
        }

        private void onRecovered() {
            if (command instanceof Store store) saveSnapshot(store.checkpoint());
            else deleteOlderStates();
        }

        private void deleteOlderStates() {
            deleteSnapshots(SnapshotSelectionCriteria.create(upTo - 1, Long.MAX_VALUE));
        }

        private void onStatesKept(DeleteSnapshotsFailure failed) {
            warn(failed.cause());
            deleteNext();
        }

        private void deleteNext() {
            long bytes = Math.max(1, command.eventBytes());
            long left = Math.max(1, upTo - deletedUpTo);
            long step =
                    Math.min(left, Math.min(target.step(), 1 + DeletionPace.STEP_BYTES / bytes));
            long now = nowMillis();
            dueMillis = now + pace.stepMillis(now, step * bytes, left * bytes);
            deleteMessages(Math.min(upTo, deletedUpTo + step));
        }

        /** A successor takes over the rows that are left, unless this one has to catch up first. */
        private void onDeleted(DeleteMessagesSuccess deleted) {
            deletedUpTo = deleted.toSequenceNr();
            erased = deletedUpTo;
            long pauseMillis = deletedUpTo < purged ? 0 : dueMillis - nowMillis();
            if (deletedUpTo >= upTo || (superseded && pauseMillis > 0)) {
                getContext().stop(getSelf());
            } else if (pauseMillis <= 0) {
                deleteNext();
            } else {
                Duration pause = Duration.ofMillis(pauseMillis);
                timers().startSingleTimer(Resume.class, new Resume(), pause);
            }
        }

        private void endPause() {
            if (!timers().isTimerActive(Resume.class)) return;
            timers().cancel(Resume.class);
            deleteNext();
        }

        /** The deletion after the next snapshot removes the remaining rows. */
        private void giveUp(Throwable cause) {
            warn(cause);
            getContext().stop(getSelf());
        }

        private void warn(Throwable cause) {
            LOG.warn(
                    "{}: journal rows behind a snapshot could not be deleted; they will "
                            + "be after the next one: {}",
                    target.persistenceId(),
                    cause.toString());
        }
    }
}
