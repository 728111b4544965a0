package io.ringfence.internal.node.calls;

import io.ringfence.api.internal.Partition;
import io.ringfence.entity.internal.Addressed;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Asks a node what the partitions that it leads have of some entities. All of its replicas also
 * take those entities out of their status.
 *
 * @param ends an index of each partition, at which the entities were deleted
 */
record ErasureCheck(Set<String> ids, List<Long> ends)
        implements PartitionCalls.NodeCall<ErasureCheck.Response> {
    /** An event or a message of one of the entities. */
    record Kept(int partition, String outbox, String id, boolean dead) {}

    /**
     * @param led the partitions that were searched
     * @param written the entities that are stored, or have a decision after the end of their
     *     partition
     */
    record Response(Set<Integer> led, List<Kept> kept, Set<String> written) {
        static Response empty() {
            return new Response(new TreeSet<>(), new ArrayList<>(), new TreeSet<>());
        }

        void add(Response other) {
            led.addAll(other.led());
            kept.addAll(other.kept());
            written.addAll(other.written());
        }
    }

    @Override
    public Response serve(NodePartitions<?, ?> node) {
        Response found = Response.empty();
        int count = node.host().count();
        for (int p = 0; p < count; p++) {
            GroupContext replica = node.running(p).map(each -> each.shared()).orElse(null);
            if (replica == null) continue;
            replica.types().forget(ids);
            if (replica.published().fence().isEmpty()) continue;
            for (var outbox : replica.effects().pending().outboxes().entrySet()) {
                search(p, outbox.getKey(), outbox.getValue(), found.kept());
            }
            search(new Partition(p, count), replica, found);
            found.led().add(p);
        }
        return found;
    }

    private void search(int partition, String name, OutboxQueue outbox, List<Kept> kept) {
        for (OutboxEvent each : outbox.events()) {
            boolean later = each.id().entry().index().value() > ends.get(partition);
            if (!concerns(name, each, later && Envelope.isToPartition(name))) continue;
            kept.add(new Kept(partition, name, each.id().toString(), false));
        }
        for (var each : outbox.deadLetters()) {
            if (!concerns(name, each.event(), false)) continue;
            kept.add(new Kept(partition, name, each.event().id().toString(), true));
        }
    }

    /** A message that does not name its sender may be from any entity that existed then. */
    private boolean concerns(String outbox, OutboxEvent event, boolean sentLater) {
        byte[] bytes = event.event().toByteArray();
        if (!Envelope.holdsCommands(outbox)) {
            return ids.contains(EntityEvent.CODEC.decode(bytes).id());
        }
        if (Addressed.of(bytes).map(Addressed::id).filter(ids::contains).isPresent()) return true;
        if (event.pair() == Sent.NO_PAIR) return !sentLater;
        return ids.stream().anyMatch(id -> Partition.isFrom(event.pair(), id));
    }

    private void search(Partition partition, GroupContext replica, Response found) {
        Set<String> written = found.written();
        EntityMap entities = (EntityMap) replica.published().state().orElseThrow().state();
        for (String id : ids) {
            boolean own = Partition.of(id, partition.count()) == partition.number();
            if (own && entities.get(id) != null) written.add(id);
        }
        Log log = replica.published().replica().orElseThrow().state().log();
        for (Entry each : log.range(log.base().index().next(), log.lastId().index())) {
            if (each.index().value() > ends.get(partition.number())
                    && each.content() instanceof Content.Decided decided) {
                EntityEvent.deciderOf(decided).filter(ids::contains).ifPresent(written::add);
                decided.effects()
                        .acknowledged()
                        .ifPresent(request -> search(partition.number(), request, found.kept()));
            }
        }
    }

    /** An entry that takes events into the heap contains them. */
    private void search(int partition, Acknowledgement request, List<Kept> kept) {
        for (OutboxEvent each : request.detail().events()) {
            if (!concerns(request.outbox(), each, false)) continue;
            kept.add(new Kept(partition, request.outbox(), each.id().toString(), false));
        }
    }
}
