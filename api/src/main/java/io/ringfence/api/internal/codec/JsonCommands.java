package io.ringfence.api.internal.codec;

import io.ringfence.api.Codec;
import io.ringfence.protocol.Payload;
import java.util.Arrays;

/**
 * Commands and replies as JSON. Each is read back before it is sent. Equal for the same types, as
 * the codecs of the clients of one group have to be.
 *
 * @param wholeReplies whether replies have all fields of their Kotlin classes (ADR 0073)
 */
public record JsonCommands<C, R>(JsonType<C> command, JsonType<R> reply, boolean wholeReplies)
        implements Codec<C, R> {
    /** Ends a reply that has all fields. */
    private static final byte WHOLE = ' ';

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

    public JsonCommands(JsonType<C> command, JsonType<R> reply) {
        this(command, reply, false);
    }

    @SuppressWarnings("unchecked") // each is kept under its own class
    public static <C, R> JsonCommands<C, R> of(Class<C> commands, Class<R> replies) {
        return new JsonCommands<>(
                (JsonType<C>) PLAIN.get(commands), (JsonType<R>) PLAIN.get(replies));
    }

    @Override
    public byte[] encodeCommand(C value) {
        return command.as(MissingFields.Use.COMMAND).writeChecked(value);
    }

    @Override
    public C decodeCommand(byte[] bytes) {
        return command.read(bytes);
    }

    @Override
    public byte[] encodeReply(R value) {
        if (!wholeReplies || !reply.omitsDefaults()) return remembered(value);
        byte[] json = reply.as(MissingFields.Use.WHOLE_REPLY).writeChecked(value);
        byte[] marked = Arrays.copyOf(json, json.length + 1);
        marked[json.length] = WHOLE;
        return marked;
    }

    /** What a session remembers. Its bytes must not depend on the fields that a release adds. */
    public byte[] remembered(R value) {
        return reply.writeChecked(value);
    }

    /** A remembered reply for a client, which does not know the group's defaults. */
    public Payload forClient(Payload remembered) {
        if (!wholeReplies || !reply.hasKotlin()) return remembered;
        byte[] bytes = remembered.toByteArray();
        if (bytes.length == 0 || isWhole(bytes)) return remembered;
        try {
            return Payload.wrap(encodeReply(decodeReply(bytes)));
        } catch (IllegalArgumentException e) {
            // It has a retired kind, which the client's release may still know.
            return remembered;
        }
    }

    private static boolean isWhole(byte[] bytes) {
        return bytes.length > 0 && bytes[bytes.length - 1] == WHOLE;
    }

    @Override
    public R decodeReply(byte[] bytes) {
        return (isWhole(bytes) ? reply.as(MissingFields.Use.WHOLE_REPLY) : reply)
                .readKnownFields(bytes);
    }
}
