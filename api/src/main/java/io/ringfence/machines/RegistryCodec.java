package io.ringfence.machines;

import io.ringfence.api.Codec;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.ListKeys;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply.Changed;
import io.ringfence.machines.RegistryReply.ChangedTogether;
import io.ringfence.machines.RegistryReply.ConditionFailed;
import io.ringfence.machines.RegistryReply.Deleted;
import io.ringfence.machines.RegistryReply.Item;
import io.ringfence.machines.RegistryReply.Listing;
import io.ringfence.machines.RegistryReply.NotFound;
import io.ringfence.machines.RegistryReply.Stored;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.protocol.Index;
import java.util.Optional;

/** Commands and replies of the registry as Protocol Buffers: {@code registry.proto}. */
final class RegistryCodec implements Codec<RegistryCommand, RegistryReply> {
    @Override
    public byte[] encodeCommand(RegistryCommand command) {
        byte[] plain = PlainRecords.encode(command);
        if (plain != null) return plain;
        RegistryProto.Command.Builder out = RegistryProto.Command.newBuilder();
        if (command instanceof Put c) out.setPut(put(c));
        else if (command instanceof Delete c) out.setDelete(delete(c));
        else if (command instanceof Get c) out.getGetBuilder().setKey(c.key());
        else if (command instanceof ListKeys c) {
            out.getListKeysBuilder().setPrefix(c.prefix()).setAfter(c.after()).setLimit(c.limit());
        } else throw new AssertionError("no bytes for " + command);
        return out.build().toByteArray();
    }

    static RegistryProto.Put.Builder put(Put c) {
        RegistryProto.Put.Builder out =
                RegistryProto.Put.newBuilder()
                        .setKey(c.key())
                        .setValue(ProtoValues.bytes(c.value()));
        condition(c.condition()).ifPresent(out::setCondition);
        return out;
    }

    static RegistryProto.Delete.Builder delete(Delete c) {
        RegistryProto.Delete.Builder out = RegistryProto.Delete.newBuilder().setKey(c.key());
        condition(c.condition()).ifPresent(out::setCondition);
        return out;
    }

    private static Optional<RegistryProto.Condition> condition(Condition condition) {
        RegistryProto.Condition.Builder out = RegistryProto.Condition.newBuilder();
        if (condition instanceof Condition.None) return Optional.empty();
        if (condition instanceof Condition.IfAbsent) out.setIfAbsent(true);
        else if (condition instanceof Condition.IfVersion c) out.setIfVersion(c.version().value());
        else throw new AssertionError("no bytes for " + condition);
        return Optional.of(out.build());
    }

    @Override
    public RegistryCommand decodeCommand(byte[] bytes) {
        Put plain = PlainRecords.decodePut(bytes);
        if (plain != null) return plain;
        RegistryProto.Command in =
                ProtoValues.parse(
                        RegistryProto.Command.parser(), bytes, "no command of a registry");
        return switch (in.getKindCase()) {
            case PUT -> put(in.getPut());
            case DELETE -> delete(in.getDelete());
            case GET -> new Get(in.getGet().getKey());
            case LIST_KEYS ->
                    new ListKeys(
                            in.getListKeys().getPrefix(),
                            in.getListKeys().getAfter(),
                            in.getListKeys().getLimit());
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "a command of a registry that this version does not know");
        };
    }

    static Put put(RegistryProto.Put in) {
        return new Put(
                in.getKey(),
                ProtoValues.payload(in.getValue()),
                condition(in.hasCondition(), in.getCondition()));
    }

    static Delete delete(RegistryProto.Delete in) {
        return new Delete(in.getKey(), condition(in.hasCondition(), in.getCondition()));
    }

    /** Rejects an unknown condition: ignoring it would allow a write that must not happen. */
    private static Condition condition(boolean given, RegistryProto.Condition in) {
        if (!given) return Condition.NONE;
        return switch (in.getKindCase()) {
            case IF_VERSION -> new Condition.IfVersion(Index.of(in.getIfVersion()));
            case IF_ABSENT -> new Condition.IfAbsent();
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "a condition of a registry that this version does not know");
        };
    }

    @Override
    public byte[] encodeReply(RegistryReply reply) {
        byte[] plain = PlainRecords.encode(reply);
        return plain != null ? plain : message(reply).toByteArray();
    }

    static RegistryProto.Reply message(RegistryReply reply) {
        RegistryProto.Reply.Builder out = RegistryProto.Reply.newBuilder();
        if (reply instanceof Stored r) out.getStoredBuilder().setVersion(r.version().value());
        else if (reply instanceof ConditionFailed r) {
            RegistryProto.ConditionFailed.Builder failed = out.getConditionFailedBuilder();
            r.current().ifPresent(current -> failed.setCurrentVersion(current.value()));
        } else if (reply instanceof Deleted r) {
            out.getDeletedBuilder().setVersion(r.version().value());
        } else if (reply instanceof NotFound) {
            out.setNotFound(RegistryProto.NotFound.getDefaultInstance());
        } else if (reply instanceof Value r) {
            out.setValue(value(r));
        } else if (reply instanceof Listing r) {
            out.setListing(listing(r));
        } else if (reply instanceof Changed r) {
            out.setChanged(changed(r));
        } else if (reply instanceof ChangedTogether r) {
            r.changes().forEach(c -> out.getChangedTogetherBuilder().addChanges(changed(c)));
        } else throw new AssertionError("no bytes for " + reply);
        return out.build();
    }

    private static RegistryProto.Value.Builder value(Value r) {
        return RegistryProto.Value.newBuilder()
                .setVersion(r.version().value())
                .setBytes(ProtoValues.bytes(r.bytes()));
    }

    private static Value value(RegistryProto.Value in) {
        return new Value(Index.of(in.getVersion()), ProtoValues.payload(in.getBytes()));
    }

    private static RegistryProto.Changed.Builder changed(Changed r) {
        RegistryProto.Changed.Builder out = RegistryProto.Changed.newBuilder().setKey(r.key());
        r.value().ifPresent(value -> out.setValue(value(value)));
        return out;
    }

    private static Changed changed(RegistryProto.Changed in) {
        return new Changed(
                in.getKey(), in.hasValue() ? Optional.of(value(in.getValue())) : Optional.empty());
    }

    private static RegistryProto.Listing.Builder listing(Listing r) {
        RegistryProto.Listing.Builder out = RegistryProto.Listing.newBuilder().setMore(r.more());
        for (Item item : r.items()) {
            out.addItemsBuilder()
                    .setKey(item.key())
                    .setVersion(item.version().value())
                    .setBytes(item.bytes());
        }
        return out;
    }

    @Override
    public RegistryReply decodeReply(byte[] bytes) {
        Stored plain = PlainRecords.decodeStored(bytes);
        if (plain != null) return plain;
        return reply(
                ProtoValues.parse(RegistryProto.Reply.parser(), bytes, "no reply of a registry"));
    }

    static RegistryReply reply(RegistryProto.Reply in) {
        return switch (in.getKindCase()) {
            case STORED -> new Stored(Index.of(in.getStored().getVersion()));
            case CONDITION_FAILED -> new ConditionFailed(current(in.getConditionFailed()));
            case DELETED -> new Deleted(Index.of(in.getDeleted().getVersion()));
            case NOT_FOUND -> new NotFound();
            case VALUE -> value(in.getValue());
            case LISTING -> listing(in.getListing());
            case CHANGED -> changed(in.getChanged());
            case CHANGED_TOGETHER ->
                    new ChangedTogether(
                            in.getChangedTogether().getChangesList().stream()
                                    .map(RegistryCodec::changed)
                                    .toList());
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "a reply of a registry that this version does not know");
        };
    }

    private static Optional<Index> current(RegistryProto.ConditionFailed in) {
        return in.hasCurrentVersion()
                ? Optional.of(Index.of(in.getCurrentVersion()))
                : Optional.empty();
    }

    private static Listing listing(RegistryProto.Listing in) {
        return new Listing(
                in.getItemsList().stream()
                        .map(i -> new Item(i.getKey(), Index.of(i.getVersion()), i.getBytes()))
                        .toList(),
                in.getMore());
    }
}
