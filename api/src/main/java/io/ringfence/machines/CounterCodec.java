package io.ringfence.machines;

import io.ringfence.api.Codec;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.machines.CounterCommand.Add;
import io.ringfence.machines.CounterCommand.CompareAndSet;
import io.ringfence.machines.CounterCommand.Get;
import io.ringfence.machines.CounterReply.Mismatch;
import io.ringfence.machines.CounterReply.Value;

/** Commands and replies of the atomic counter as Protocol Buffers: {@code counter.proto}. */
final class CounterCodec implements Codec<CounterCommand, CounterReply> {
    @Override
    public byte[] encodeCommand(CounterCommand command) {
        CounterProto.Command.Builder out = CounterProto.Command.newBuilder();
        if (command instanceof Add c) out.getAddBuilder().setDelta(c.delta());
        else if (command instanceof Get) out.getGetBuilder();
        else if (command instanceof CompareAndSet c) {
            out.getCompareAndSetBuilder().setExpected(c.expected()).setValue(c.value());
        } else throw new AssertionError("no bytes for " + command);
        return out.build().toByteArray();
    }

    @Override
    public CounterCommand decodeCommand(byte[] bytes) {
        CounterProto.Command in =
                ProtoValues.parse(CounterProto.Command.parser(), bytes, "no command of a counter");
        return switch (in.getKindCase()) {
            case ADD -> new Add(in.getAdd().getDelta());
            case GET -> new Get();
            case COMPARE_AND_SET ->
                    new CompareAndSet(
                            in.getCompareAndSet().getExpected(), in.getCompareAndSet().getValue());
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "a command of a counter that this version does not know");
        };
    }

    @Override
    public byte[] encodeReply(CounterReply reply) {
        CounterProto.Reply.Builder out = CounterProto.Reply.newBuilder();
        if (reply instanceof Value r) out.getValueBuilder().setValue(r.value());
        else if (reply instanceof Mismatch r) out.getMismatchBuilder().setValue(r.value());
        else throw new AssertionError("no bytes for " + reply);
        return out.build().toByteArray();
    }

    @Override
    public CounterReply decodeReply(byte[] bytes) {
        CounterProto.Reply in =
                ProtoValues.parse(CounterProto.Reply.parser(), bytes, "no reply of a counter");
        return switch (in.getKindCase()) {
            case VALUE -> new Value(in.getValue().getValue());
            case MISMATCH -> new Mismatch(in.getMismatch().getValue());
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "a reply of a counter that this version does not know");
        };
    }
}
