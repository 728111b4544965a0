package io.ringfence.api.internal.wire;

import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.internal.proto.ClientProto;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.util.List;

/** The format of watches. Malformed bytes cause an {@link IllegalArgumentException}. */
public final class WatchFormat {
    /** What is watched. */
    public sealed interface Watch {}

    /**
     * Watches the changes from an index on.
     *
     * @param hereOnly whether the node must not fetch missing changes from its peers
     */
    public record ChangesWatch(Payload query, Index from, boolean hereOnly) implements Watch {
        public ChangesWatch(Payload query, Index from) {
            this(query, from, false);
        }

        /** This watch as it is forwarded to a peer. */
        public ChangesWatch relayed() {
            return new ChangesWatch(query, from, true);
        }
    }

    /**
     * Watches whether the group is serving.
     *
     * @param sourceId the id of the node that sent the earlier states; 0 at first
     * @param seen the sequence number of the last state received
     */
    public record ServingWatch(long sourceId, long seen) implements Watch {}

    /** The next serving states. {@code last} is the sequence number of the last one. */
    public record ServingStates(long sourceId, long last, List<ServingState> states) {
        public ServingStates {
            states = List.copyOf(states);
        }
    }

    private WatchFormat() {}

    public static Payload encode(Watch watch) {
        ClientProto.Watch.Builder record = ClientProto.Watch.newBuilder();
        if (watch instanceof ChangesWatch w) {
            record.getChangesBuilder()
                    .setQuery(ProtoValues.bytes(w.query()))
                    .setFrom(w.from().value())
                    .setHereOnly(w.hereOnly());
        } else if (watch instanceof ServingWatch w) {
            record.getServingBuilder().setTeller(w.sourceId()).setSeen(w.seen());
        } else {
            throw new AssertionError("no bytes for " + watch);
        }
        return Payload.wrap(record.build().toByteArray());
    }

    public static Watch watch(Payload bytes) {
        ClientProto.Watch record =
                ProtoValues.parse(ClientProto.Watch.parser(), bytes.toByteArray(), "no watch");
        switch (record.getWatchCase()) {
            case CHANGES -> {
                ClientProto.Watch.Changes changes = record.getChanges();
                ProtoValues.present(changes.hasQuery() && changes.hasFrom());
                return new ChangesWatch(
                        ProtoValues.payload(changes.getQuery()),
                        Index.of(changes.getFrom()),
                        changes.getHereOnly());
            }
            case SERVING -> {
                ClientProto.Watch.Serving serving = record.getServing();
                ProtoValues.present(serving.hasTeller() && serving.hasSeen());
                return new ServingWatch(serving.getTeller(), serving.getSeen());
            }
            default -> throw new IllegalArgumentException("a watch of no known kind");
        }
    }

    public static Payload encode(Changes<Payload> changes) {
        ClientProto.Changes.Builder record =
                ClientProto.Changes.newBuilder().setNext(changes.next().value());
        for (Change<Payload> change : changes.changes()) {
            record.addChangesBuilder()
                    .setAt(ProtoValues.record(change.at()))
                    .setWhat(ProtoValues.bytes(change.what()));
        }
        return Payload.wrap(record.build().toByteArray());
    }

    public static Changes<Payload> changes(Payload bytes) {
        ClientProto.Changes record =
                ProtoValues.parse(ClientProto.Changes.parser(), bytes.toByteArray(), "no changes");
        ProtoValues.present(record.hasNext());
        return new Changes<>(
                record.getChangesList().stream().map(WatchFormat::change).toList(),
                Index.of(record.getNext()));
    }

    private static Change<Payload> change(ClientProto.Change r) {
        ProtoValues.present(r.hasAt() && r.hasWhat());
        return new Change<>(ProtoValues.entryId(r.getAt()), ProtoValues.payload(r.getWhat()));
    }

    public static Payload encode(ServingStates states) {
        ClientProto.ServingStates.Builder record =
                ClientProto.ServingStates.newBuilder()
                        .setTeller(states.sourceId())
                        .setLast(states.last());
        states.states().forEach(state -> record.addStates(record(state)));
        return Payload.wrap(record.build().toByteArray());
    }

    public static ServingStates servingStates(Payload bytes) {
        ClientProto.ServingStates r =
                ProtoValues.parse(
                        ClientProto.ServingStates.parser(), bytes.toByteArray(), "no states");
        ProtoValues.present(r.hasTeller() && r.hasLast());
        List<ServingState> states = r.getStatesList().stream().map(WatchFormat::state).toList();
        return new ServingStates(r.getTeller(), r.getLast(), states);
    }

    public static ClientProto.ServingState record(ServingState state) {
        ClientProto.ServingState.Builder record = ClientProto.ServingState.newBuilder();
        if (state instanceof ServingState.NotServing s) record.setNotServing(s.reason());
        else if (state instanceof ServingState.Serving s) record.setEpoch(s.epoch().value());
        else if (state instanceof ServingState.Poisoned s) record.setPoisoned(s.cause());
        else throw new AssertionError("no record for " + state);
        return record.build();
    }

    public static ServingState state(ClientProto.ServingState record) {
        return switch (record.getServingCase()) {
            case NOT_SERVING -> new ServingState.NotServing(record.getNotServing());
            case EPOCH -> new ServingState.Serving(Term.of(record.getEpoch()));
            case POISONED -> new ServingState.Poisoned(record.getPoisoned());
            default -> throw new IllegalArgumentException("a serving state of no known kind");
        };
    }
}
