package io.ringfence.internal.replica.core;

import akka.actor.typed.ActorSystem;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.internal.replica.context.ExceptionText;
import io.ringfence.internal.replica.context.GroupTypes;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Refuses a release that retires a name which a waiting message or event contains. No replay
 * decodes those. The check precedes the start of the node's replicas, because the placement table
 * would otherwise activate the release, and then refuse the one that can deliver them (ADR 0072).
 *
 * @param chunks opens the chunk store of the replica with that group name
 */
public record WaitingValues(
        ActorSystem<?> system,
        ReplicaId replica,
        GroupTypes types,
        Function<String, ChunkStore> chunks) {

    /**
     * Reads this node's replicas of those groups, if the release retires any name. Blocks.
     *
     * @param groups a plain group, or all partitions
     */
    public void check(EventSourcedMachine<?, ?, ?, ?> machine, List<String> groups) {
        if (machine.retired().isEmpty()) return;
        groups.stream()
                .flatMap(group -> unreadable(machine, group).stream())
                .findFirst()
                .ifPresent(types::refuse);
    }

    private Optional<String> unreadable(EventSourcedMachine<?, ?, ?, ?> machine, String group) {
        ReplicaState state;
        PendingEffects effects;
        try {
            state = StoppedReplica.read(system, group, replica);
            if (!types.retires(state.log().shape())) return Optional.empty();
            effects = effects(group, state);
        } catch (CompletionException | ChunkFailure e) {
            // The replica meets the same failure, and reports it or repairs its data.
            return Optional.empty();
        }
        var bound =
                (EventSourcedMachine<?, ?, ?, ?>) types.withDefaults(machine, state.log().shape());

        return effects.outboxes().keySet().stream()
                .flatMap(name -> unreadable(bound, group, name, effects.outbox(name)).stream())
                .findFirst();
    }

    /** At the end of the log, because what was delivered since the snapshot is not read again. */
    private PendingEffects effects(String group, ReplicaState state) {
        PendingEffects effects = PendingEffects.NONE;
        Log log = state.log();
        Index from = log.base().index();
        if (state.snapshot().isPresent()) {
            from = state.snapshot().get().index();
            try (ChunkStore store = chunks.apply(group)) {
                effects =
                        SnapshotReader.of(store, ChunkNames.of(state.snapshot().get().id()))
                                .effects();
            }
        }
        for (Entry entry : log.range(from.next(), log.lastId().index())) {
            if (entry.content() instanceof Content.Decided c) {
                effects = effects.after(entry.id(), entry.stampMillis(), c.events(), c.effects());
            }
        }
        return effects;
    }

    private static Optional<String> unreadable(
            EventSourcedMachine<?, ?, ?, ?> machine,
            String group,
            String name,
            OutboxQueue outbox) {
        boolean commands = Envelope.holdsCommands(name);
        List<String> failures =
                Stream.concat(
                                outbox.events().stream(),
                                outbox.deadLetters().stream().map(DeadLetter::event))
                        .flatMap(each -> failure(machine, commands, each).stream())
                        .toList();
        if (failures.isEmpty()) return Optional.empty();
        return Optional.of(
                ("it has names in retired(), and cannot read %d of the %s that wait in the outbox"
                     + " %s of %s (%s). Go back to the previous release, let it deliver them, retry"
                     + " or drop the dead letters that ringfence outbox list shows, and follow"
                     + " \"Retiring a name\" in docs/use/releases.md")
                        .formatted(
                                failures.size(),
                                commands ? "messages" : "events",
                                name,
                                group,
                                failures.get(0)));
    }

    private static Optional<String> failure(
            EventSourcedMachine<?, ?, ?, ?> machine, boolean command, OutboxEvent waiting) {
        byte[] bytes = waiting.event().toByteArray();
        try {
            if (command) machine.codec().decodeCommand(bytes);
            else machine.hooks().requireReadable(machine.events().decode(bytes));
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(ExceptionText.message(e));
        }
    }
}
