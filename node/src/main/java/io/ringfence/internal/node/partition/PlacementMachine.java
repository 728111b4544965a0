package io.ringfence.internal.node.partition;

import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.internal.Partition;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import java.util.Optional;

/** The state machine of the placement table. Its events are whole tables, which are small. */
public record PlacementMachine()
        implements EventSourced<
                Placement, PlacementMachine.Request, Placement, PlacementMachine.Reply> {
    /** Without a change, it is {@link Partition#COUNT_QUERY}. */
    public record Request(Optional<PlacementChange> change) {}

    /** Has no table if only the number of partitions was requested. */
    public record Reply(int partitions, Optional<Placement> table) {}

    @Override
    public Placement empty() {
        return Placement.EMPTY;
    }

    @Override
    public Decision<Placement, Reply> decide(Placement table, Context context, Request request) {
        Optional<Placement> next = request.change().map(table::after);
        Reply reply = new Reply(next.orElse(table).rows().size(), next);
        boolean changed = next.filter(after -> after.revision() > table.revision()).isPresent();
        return changed ? Decision.persist(next.get(), reply) : Decision.reply(reply);
    }

    @Override
    public Placement apply(Placement before, Placement after) {
        return after;
    }

    /** Moves must go on while a node is full, because they may be what makes room. */
    @Override
    public boolean mayGrow(Request request) {
        return false;
    }

    @Override
    public Codec<Request, Reply> codec() {
        return new Wire(JsonCodec.of(Request.class, Reply.class));
    }

    /** A service without Jackson must be able to ask for the number of partitions. */
    private record Wire(Codec<Request, Reply> json) implements Codec<Request, Reply> {
        @Override
        public byte[] encodeCommand(Request request) {
            return request.change().isEmpty()
                    ? Partition.COUNT_QUERY.toByteArray()
                    : json.encodeCommand(request);
        }

        @Override
        public Request decodeCommand(byte[] bytes) {
            if (Partition.COUNT_QUERY.equals(Payload.wrap(bytes))) {
                return new Request(Optional.empty());
            }
            try {
                return json.decodeCommand(bytes);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "this group has partitions: use a PartitionedClient", e);
            }
        }

        @Override
        public byte[] encodeReply(Reply reply) {
            return reply.table().isEmpty()
                    ? new byte[] {(byte) reply.partitions()}
                    : json.encodeReply(reply);
        }

        @Override
        public Reply decodeReply(byte[] bytes) {
            return bytes.length == 1
                    ? new Reply(bytes[0], Optional.empty())
                    : json.decodeReply(bytes);
        }
    }
}
