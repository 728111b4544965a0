package io.ringfence.internal.replica.core;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.RecoveryFailed;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.Journal;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.values.Roster;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * A stopped replica, opened by an operator. It is read from its journal in an actor system without
 * a cluster. It has no state machine and sends nothing. The usual rules handle its messages, and
 * the resulting events are written as a node would write them.
 *
 * <p>This class does not keep a node from running the replica: the caller must lock the data
 * directory.
 */
public final class StoppedReplica implements AutoCloseable {
    private static final String SYSTEM = "ringfence-stopped";

    /**
     * A running replica starts again after a timeout, but a command or the start of a node fails.
     * On a starved machine, the first query alone can exceed a running replica's timeouts. The
     * pool's timeouts still end the wait for a database that hangs.
     */
    private static final Config LONG_TIMEOUTS =
            ConfigFactory.parseString(
                    "circuit-breaker.call-timeout = 2 minutes, recovery-event-timeout = 2 minutes");

    private final ActorSystem<Tell> system;
    private final ReplicaRules rules;
    private CompletableFuture<ReplicaState> latest;

    private record Tell(
            Function<ReplicaState, List<Event>> rule, CompletableFuture<ReplicaState> written) {}

    private StoppedReplica(
            ActorSystem<Tell> system, Roster alone, CompletableFuture<ReplicaState> recovered) {
        this.system = system;
        this.rules = ReplicaRules.of(alone, 1);
        this.latest = recovered;
    }

    /**
     * Starts to read the journal.
     *
     * @param config with the replica's journal, as from {@link Journal#configure}, and without a
     *     cluster
     */
    public static StoppedReplica open(Config config, String group, ReplicaId replica) {
        CompletableFuture<ReplicaState> recovered = new CompletableFuture<>();
        String journal = Journal.pluginIn(config, group, replica).orElseThrow();
        Config settings =
                LONG_TIMEOUTS
                        .atPath(journal)
                        .withFallback(LONG_TIMEOUTS.atPath(Journal.SNAPSHOT_PLUGIN_ID))
                        .withFallback(config);
        ActorSystem<Tell> system =
                ActorSystem.create(new Shell(group, replica, journal, recovered), SYSTEM, settings);
        StoppedReplica opened =
                new StoppedReplica(system, Roster.of(group, replica.name()), recovered);
        opened.failOnTermination(recovered);
        return opened;
    }

    /**
     * Reads the journal in the node's own actor system, before the replica starts there. Blocks.
     *
     * @throws CompletionException if the journal cannot be read
     */
    static ReplicaState read(ActorSystem<?> node, String group, ReplicaId replica) {
        CompletableFuture<ReplicaState> recovered = new CompletableFuture<>();
        String journal = Journal.pluginIn(node.settings().config(), group, replica).orElseThrow();
        Behavior<Boolean> reader =
                Behaviors.setup(
                        context -> {
                            context.spawnAnonymous(new Shell(group, replica, journal, recovered));
                            context.pipeToSelf(recovered, (state, failure) -> true);
                            return Behaviors.receive(Boolean.class)
                                    .onAnyMessage(done -> Behaviors.stopped())
                                    .onSignal(PostStop.class, signal -> fail(recovered))
                                    .build();
                        });
        node.systemActorOf(reader, SYSTEM + "-" + UUID.randomUUID(), Props.empty());
        return recovered.join();
    }

    private static Behavior<Boolean> fail(CompletableFuture<ReplicaState> waiting) {
        waiting.completeExceptionally(new IllegalStateException("the journal cannot be used"));
        return Behaviors.same();
    }

    /** Fails the future when the actor system terminates. */
    private void failOnTermination(CompletableFuture<ReplicaState> waiting) {
        system.getWhenTerminated()
                .thenRun(
                        () ->
                                waiting.completeExceptionally(
                                        new IllegalStateException("the journal cannot be used")));
    }

    /**
     * The state of the replica, with all that was written. Blocks until its journal was read.
     *
     * @throws CompletionException if the journal cannot be read
     */
    public ReplicaState state() {
        return latest.join();
    }

    /**
     * Passes a message to the rules, and returns the replica's state once the events are durable.
     *
     * @throws CompletionException if it is unknown whether the events were written
     */
    public ReplicaState tell(Local message) {
        return write(state -> rules.on(state, VolatileState.NONE, message).events());
    }

    /** Like {@link #tell}, for a rule that no message reaches. */
    public ReplicaState write(Function<ReplicaState, List<Event>> rule) {
        CompletableFuture<ReplicaState> written = new CompletableFuture<>();
        failOnTermination(written);
        system.tell(new Tell(rule, written));
        latest = written;
        return state();
    }

    /** Terminates the actor system, and waits for that. */
    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }

    private static final class Shell extends EventSourcedBehavior<Tell, Event, ReplicaState> {
        private final ReplicaId replica;
        private final String journal;
        private final CompletableFuture<ReplicaState> recovered;

        Shell(
                String group,
                ReplicaId replica,
                String journal,
                CompletableFuture<ReplicaState> recovered) {
            super(PersistenceId.ofUniqueId(Journal.persistenceId(group, replica)));
            this.replica = replica;
            this.journal = journal;
            this.recovered = recovered;
        }

        @Override
        public String journalPluginId() {
            return journal;
        }

        @Override
        public String snapshotPluginId() {
            return Journal.SNAPSHOT_PLUGIN_ID;
        }

        @Override
        public ReplicaState emptyState() {
            return ReplicaState.blank(replica);
        }

        @Override
        public EventHandler<ReplicaState, Event> eventHandler() {
            return ReplicaState::replay;
        }

        @Override
        public CommandHandler<Tell, Event, ReplicaState> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onCommand(Tell.class, this::onTell)
                    .build();
        }

        private Effect<Event, ReplicaState> onTell(ReplicaState state, Tell m) {
            return Effect()
                    .persist(m.rule().apply(state))
                    .thenRun(after -> m.written().complete(after));
        }

        @Override
        public SignalHandler<ReplicaState> signalHandler() {
            return newSignalHandlerBuilder()
                    .onSignal(RecoveryCompleted.instance(), state -> recovered.complete(state))
                    .onSignal(
                            RecoveryFailed.class,
                            (state, failed) -> recovered.completeExceptionally(failed.getFailure()))
                    .build();
        }
    }
}
