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
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.Snapshot;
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
    private static final String MAY_CONTAIN =
            "it has \"%s\" in retired(), and the events that %s of %s keeps may contain that name."
                + " Deploy a release that still has the name, does not write it, and returns it"
                + " from retired(). Delete the name once the earlier events are delivered and have"
                + " expired. With a retention for ever, keep the name, or shorten the retention."
                + " See \"Retiring a name\" in docs/use/releases.md";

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
        PendingEffects stored;
        try {
            state = StoppedReplica.read(system, group, replica);
            if (!types.retires(state.log().shape())) return Optional.empty();
            stored = stored(group, state);
        } catch (CompletionException | ChunkFailure e) {
            // The replica meets the same failure, and reports it or repairs its data.
            return Optional.empty();
        }
        var bound =
                (EventSourcedMachine<?, ?, ?, ?>) types.withDefaults(machine, state.log().shape());
        PendingEffects effects = atEnd(stored, state);
        var records = new WaitingRecords(state.log(), stored.feed(), effects.feed());
        return Stream.concat(
                        effects.outboxes().keySet().stream()
                                .map(
                                        name ->
                                                unreadable(
                                                        bound,
                                                        group,
                                                        name,
                                                        Envelope.holdsCommands(name),
                                                        waiting(effects.outbox(name)))),
                        effects.feed().streams().stream()
                                .map(stream -> unreadable(bound, group, records, stream)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<String> unreadable(
            EventSourcedMachine<?, ?, ?, ?> machine,
            String group,
            WaitingRecords records,
            FeedStream stream) {
        Optional<String> name =
                records.doubtfulName(
                        stream, types.release().retiredOfEvents(records.log().shape()));
        if (name.isEmpty()) return Optional.empty();
        String consumer = records.slowest(stream);
        String kept = MAY_CONTAIN.formatted(name.get(), consumer, group);
        if (records.isOnDisk(stream)) return Optional.of(kept);
        return unreadable(machine, group, consumer, false, records.events(stream))
                .map(waiting -> consumer.startsWith(Streams.KEPT) ? kept : waiting);
    }

    private PendingEffects stored(String group, ReplicaState state) {
        if (state.snapshot().isEmpty()) return PendingEffects.NONE;
        try (ChunkStore store = chunks.apply(group)) {
            return SnapshotReader.of(store, ChunkNames.of(state.snapshot().get().id())).effects();
        }
    }

    /** At the end of the log, because what was delivered since the snapshot is not read again. */
    private static PendingEffects atEnd(PendingEffects stored, ReplicaState state) {
        PendingEffects effects = stored;
        Log log = state.log();
        Index from = state.snapshot().map(Snapshot::index).orElse(log.base().index());
        for (Entry entry : log.range(from.next(), log.lastId().index())) {
            if (entry.content() instanceof Content.Decided c) {
                effects =
                        effects.after(entry.id(), c.feed())
                                .after(entry.id(), entry.stampMillis(), c.events(), c.effects());
            }
        }
        return effects;
    }

    private static List<Payload> waiting(OutboxQueue outbox) {
        return Stream.concat(
                        outbox.events().stream(),
                        outbox.deadLetters().stream().map(DeadLetter::event))
                .map(OutboxEvent::event)
                .toList();
    }

    private static Optional<String> unreadable(
            EventSourcedMachine<?, ?, ?, ?> machine,
            String group,
            String name,
            boolean commands,
            List<Payload> waiting) {
        List<String> failures =
                waiting.stream()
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
            EventSourcedMachine<?, ?, ?, ?> machine, boolean command, Payload waiting) {
        byte[] bytes = waiting.toByteArray();
        try {
            if (command) machine.codec().decodeCommand(bytes);
            else machine.hooks().requireReadable(machine.events().decode(bytes));
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(ExceptionText.message(e));
        }
    }
}
