package io.ringfence.internal.legacy;

import io.ringfence.api.Codec;
import io.ringfence.api.internal.codec.JsonCommands;

/** Commands and replies in the first data format, which reads no reply back. */
final class FirstCommands<C, R> implements Codec<C, R> {
    private final FirstJson<C> commands;
    private final FirstJson<R> replies;
    private final Codec<C, R> lenient;

    FirstCommands(JsonCommands<C, R> current) {
        this.commands = new FirstJson<>(current.command());
        this.replies = new FirstJson<>(current.reply());
        this.lenient = new JsonCommands<>(current.command(), replies.lenient());
    }

    @Override
    public byte[] encodeCommand(C command) {
        return commands.write(command, 1);
    }

    @Override
    public C decodeCommand(byte[] bytes) {
        return commands.read(bytes);
    }

    @Override
    public byte[] encodeReply(R reply) {
        return encodeReply(reply, 1);
    }

    @Override
    public byte[] encodeReply(R reply, int version) {
        return replies.write(reply, version);
    }

    @Override
    public R decodeReply(byte[] bytes) {
        return lenient.decodeReply(bytes);
    }
}
