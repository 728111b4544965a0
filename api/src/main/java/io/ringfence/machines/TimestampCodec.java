package io.ringfence.machines;

import io.ringfence.api.Codec;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampReply.Taken;

/** Commands and replies of the timestamp oracle as Protocol Buffers: {@code timestamps.proto}. */
final class TimestampCodec implements Codec<TimestampCommand, TimestampReply> {
    @Override
    public byte[] encodeCommand(TimestampCommand command) {
        return message(command).toByteArray();
    }

    static TimestampsProto.Command message(TimestampCommand command) {
        if (!(command instanceof Take c)) throw new AssertionError("no bytes for " + command);
        TimestampsProto.Command.Builder out = TimestampsProto.Command.newBuilder();
        out.getTakeBuilder().setCount(c.count());
        return out.build();
    }

    @Override
    public TimestampCommand decodeCommand(byte[] bytes) {
        return command(
                ProtoValues.parse(
                        TimestampsProto.Command.parser(), bytes, "no command of the oracle"));
    }

    static TimestampCommand command(TimestampsProto.Command in) {
        if (in.hasTake()) return new Take(in.getTake().getCount());
        throw new IllegalArgumentException("a command of the oracle that this version has not");
    }

    @Override
    public byte[] encodeReply(TimestampReply reply) {
        return message(reply).toByteArray();
    }

    static TimestampsProto.Reply message(TimestampReply reply) {
        if (!(reply instanceof Taken r)) throw new AssertionError("no bytes for " + reply);
        TimestampsProto.Reply.Builder out = TimestampsProto.Reply.newBuilder();
        out.getTakenBuilder().setFirst(r.first()).setCount(r.count());
        return out.build();
    }

    @Override
    public TimestampReply decodeReply(byte[] bytes) {
        return reply(
                ProtoValues.parse(TimestampsProto.Reply.parser(), bytes, "no reply of the oracle"));
    }

    static TimestampReply reply(TimestampsProto.Reply in) {
        if (in.hasTaken()) return new Taken(in.getTaken().getFirst(), in.getTaken().getCount());
        throw new IllegalArgumentException("a reply of the oracle that this version has not");
    }

    static TimestampsProto.Kept kept(long next) {
        return TimestampsProto.Kept.newBuilder().setNext(next).build();
    }

    static long next(byte[] record) {
        return ProtoValues.parse(TimestampsProto.Kept.parser(), record, "no timestamp oracle")
                .getNext();
    }
}
