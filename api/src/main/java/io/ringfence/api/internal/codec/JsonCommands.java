package io.ringfence.api.internal.codec;

import io.ringfence.api.Codec;

/**
 * Commands and replies as JSON. Each is read back before it is sent. Equal for the same types, as
 * the codecs of the clients of one group have to be.
 */
public record JsonCommands<C, R>(JsonType<C> command, JsonType<R> reply) implements Codec<C, R> {
    /**
     * A cache, because a {@code JsonCodec} holds only its classes, and needs these at each call.
     */
    private static final ClassValue<JsonType<?>> PLAIN =
            new ClassValue<>() {
                @Override
                protected JsonType<?> computeValue(Class<?> type) {
                    return JsonType.of(JsonMappers.PLAIN, JsonForm.WITHOUT_NULLS, type);
                }
            };

    @SuppressWarnings("unchecked") // each is kept under its own class
    public static <C, R> JsonCommands<C, R> of(Class<C> commands, Class<R> replies) {
        return new JsonCommands<>(
                (JsonType<C>) PLAIN.get(commands), (JsonType<R>) PLAIN.get(replies));
    }

    public JsonCommands<C, R> in(int format) {
        return new JsonCommands<>(command.in(format), reply.in(format));
    }

    @Override
    public byte[] encodeCommand(C value) {
        return written(command, value);
    }

    /** A command in the log has to fail, or not, as it did when it was first applied. */
    @Override
    public C decodeCommand(byte[] bytes) {
        return command.isFirstFormat() ? command.readAsFirstBuilds(bytes) : command.read(bytes);
    }

    @Override
    public byte[] encodeReply(R value) {
        return written(reply, value);
    }

    @Override
    public byte[] encodeReply(R value, int version) {
        return written(reply.forVersion(version), value);
    }

    @Override
    public R decodeReply(byte[] bytes) {
        return reply.readKnownFields(bytes);
    }

    /** In the first data format, replicas of earlier builds remember replies without a check. */
    private static <T> byte[] written(JsonType<T> type, T value) {
        return type.isFirstFormat() ? type.write(value) : type.writeChecked(value);
    }
}
