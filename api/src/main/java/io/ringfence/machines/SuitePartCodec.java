package io.ringfence.machines;

import io.ringfence.api.Codec;

/** The codec of {@link Suite}, narrowed to the commands and replies of one state machine. */
record SuitePartCodec<C extends SuiteCommand, R extends SuiteReply>(
        Class<C> commands, Class<R> replies) implements Codec<C, R> {
    @Override
    public byte[] encodeCommand(C command) {
        return Suite.codec().encodeCommand(command);
    }

    @Override
    public C decodeCommand(byte[] bytes) {
        return only(commands, Suite.codec().decodeCommand(bytes));
    }

    @Override
    public byte[] encodeReply(R reply) {
        return Suite.codec().encodeReply(reply);
    }

    @Override
    public R decodeReply(byte[] bytes) {
        return only(replies, Suite.codec().decodeReply(bytes));
    }

    private static <T> T only(Class<T> type, Object value) {
        if (type.isInstance(value)) return type.cast(value);
        throw new IllegalArgumentException("no " + type.getSimpleName() + ", but " + value);
    }
}
