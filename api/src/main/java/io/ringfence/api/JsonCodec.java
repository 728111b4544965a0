package io.ringfence.api;

import io.ringfence.api.internal.codec.JacksonVersion;
import io.ringfence.api.internal.codec.JsonCommands;

/**
 * Commands and replies as JSON. Records, enums and sealed interfaces of them need no annotations:
 * with {@code record Add(long amount) implements Command}, a command is {@code
 * {"Add":{"amount":1}}}. Needs {@code jackson-databind}, which comes with {@code ringfence-node},
 * but not with {@code ringfence-api}.
 *
 * <p>Stored data must stay readable, so a group refuses a release that removes or renames a kind or
 * a field. You can add a field: it is read as null, 0 or false from earlier data, and is omitted
 * while it has that value. A command that sets it waits until all nodes are upgraded. Within a
 * group, a field that is added to a Kotlin class has its default in that place.
 *
 * <p>Each command and reply is read back when it is encoded. The manual's page on types lists the
 * types that work; {@link JsonMapping} adds Jackson modules for others.
 *
 * @param commands the common type of all commands and queries
 * @param replies the common type of all replies
 */
public record JsonCodec<C, R>(Class<C> commands, Class<R> replies) implements Codec<C, R> {
    public JsonCodec {
        JacksonVersion.check();
    }

    public static <C, R> JsonCodec<C, R> of(Class<C> commands, Class<R> replies) {
        return new JsonCodec<>(commands, replies);
    }

    /** A state in the same JSON, which is written, read and verified as a stream. */
    public static <S> SnapshotCodec<S> snapshots(Class<S> state) {
        return JsonMapping.DEFAULT.snapshots(state);
    }

    /** Events as JSON, like commands; empty lists and maps are left out as well. */
    public static <E> EventCodec<E> events(Class<E> events) {
        return JsonMapping.DEFAULT.events(events);
    }

    /**
     * @throws IllegalArgumentException if the command is not read back as the same value
     */
    @Override
    public byte[] encodeCommand(C command) {
        return json().encodeCommand(command);
    }

    @Override
    public C decodeCommand(byte[] bytes) {
        return json().decodeCommand(bytes);
    }

    /**
     * @throws IllegalArgumentException if the reply is not read back as the same value
     */
    @Override
    public byte[] encodeReply(R reply) {
        return json().encodeReply(reply);
    }

    @Override
    public R decodeReply(byte[] bytes) {
        return json().decodeReply(bytes);
    }

    private JsonCommands<C, R> json() {
        return JsonCommands.of(commands, replies);
    }
}
