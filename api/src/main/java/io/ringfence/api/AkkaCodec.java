package io.ringfence.api;

import akka.actor.typed.ActorSystem;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import scala.util.Try;

/**
 * A codec that uses your existing Akka serializers. Each value is written by the serializer that
 * {@code akka.actor.serialization-bindings} binds to its class, preceded by the serializer's
 * identifier and the manifest.
 *
 * <p>Unlike messages, commands are read for as long as the log contains them, possibly for years,
 * and every replica derives its state from them. Therefore:
 *
 * <ul>
 *   <li>never remove the serializer, its identifier or its manifests, and keep all earlier data
 *       readable, as for persisted events. Use Jackson with migrations or Protocol Buffers, for
 *       example, and never Java serialization;
 *   <li>configure the same serializers and bindings on all nodes and services. A replica that
 *       cannot read a command treats it as failed, and its state diverges. Deploy a new class, or a
 *       new field that changes what a command does, to every node before you use it;
 *   <li>make equal replies serialize to equal bytes on every JVM, because replicas compare the
 *       replies that sessions store. A {@code HashMap} in a reply breaks this rule;
 *   <li>do not put an {@code ActorRef} into a command or a reply: the actor is gone when the value
 *       is read again.
 * </ul>
 *
 * <p>A codec belongs to its actor system. Codecs with the same system and classes are equal.
 *
 * @param <C> commands and queries
 * @param <R> replies
 */
public final class AkkaCodec<C, R> implements Codec<C, R> {
    /** The first byte, which identifies the layout of the rest. */
    private static final byte VERSION = 1;

    private static final int HEADER_BYTES = 1 + Integer.BYTES + Short.BYTES;
    private static final int MANIFEST_MAX = 0xFFFF;

    private final Serialization serialization;
    private final Class<C> commands;
    private final Class<R> replies;

    private AkkaCodec(Serialization serialization, Class<C> commands, Class<R> replies) {
        this.serialization = serialization;
        this.commands = commands;
        this.replies = replies;
    }

    /**
     * Creates a codec with the serializers of the given actor system.
     *
     * @param commands the common type of all commands and queries. Other types are rejected, also
     *     when they are decoded
     * @param replies the common type of all replies
     */
    public static <C, R> AkkaCodec<C, R> of(
            ActorSystem<?> system, Class<C> commands, Class<R> replies) {
        return new AkkaCodec<>(SerializationExtension.get(system), commands, replies);
    }

    /**
     * @throws IllegalArgumentException if no serializer can write the command
     */
    @Override
    public byte[] encodeCommand(C command) {
        return encode(commands.cast(command));
    }

    @Override
    public C decodeCommand(byte[] bytes) {
        return decode(bytes, commands);
    }

    /**
     * @throws IllegalArgumentException if no serializer can write the reply
     */
    @Override
    public byte[] encodeReply(R reply) {
        return encode(replies.cast(reply));
    }

    @Override
    public R decodeReply(byte[] bytes) {
        return decode(bytes, replies);
    }

    private byte[] encode(Object value) {
        byte[] payload = orThrow(serialization.serialize(value));
        Serializer serializer = serialization.findSerializerFor(value);
        byte[] manifest =
                Serializers.manifestFor(serializer, value).getBytes(StandardCharsets.UTF_8);
        if (manifest.length > MANIFEST_MAX) {
            throw new IllegalArgumentException("a manifest of " + manifest.length + " bytes");
        }
        return ByteBuffer.allocate(HEADER_BYTES + manifest.length + payload.length)
                .put(VERSION)
                .putInt(serializer.identifier())
                .putShort((short) manifest.length)
                .put(manifest)
                .put(payload)
                .array();
    }

    private <T> T decode(byte[] bytes, Class<T> expectedType) {
        if (bytes.length < HEADER_BYTES) {
            throw new IllegalArgumentException("too short: " + bytes.length + " bytes");
        }
        ByteBuffer head = ByteBuffer.wrap(bytes);
        byte version = head.get();
        if (version != VERSION) {
            throw new IllegalArgumentException(
                    "of version " + version + ", while this one reads " + VERSION);
        }
        int identifier = head.getInt();
        int payload = HEADER_BYTES + Short.toUnsignedInt(head.getShort());
        if (payload > bytes.length) throw new IllegalArgumentException("its manifest is cut off");
        String manifest =
                new String(bytes, HEADER_BYTES, payload - HEADER_BYTES, StandardCharsets.UTF_8);
        Object value =
                orThrow(
                        serialization.deserialize(
                                Arrays.copyOfRange(bytes, payload, bytes.length),
                                identifier,
                                manifest));
        if (expectedType.isInstance(value)) return expectedType.cast(value);
        throw new IllegalArgumentException(
                "no " + expectedType.getName() + ", but a " + value.getClass().getName());
    }

    private static <T> T orThrow(Try<T> tried) {
        if (tried.isSuccess()) return tried.get();
        Throwable cause = tried.failed().get();
        throw new IllegalArgumentException(String.valueOf(cause.getMessage()), cause);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AkkaCodec<?, ?> codec
                && serialization == codec.serialization
                && commands == codec.commands
                && replies == codec.replies;
    }

    @Override
    public int hashCode() {
        return 31 * commands.hashCode() + replies.hashCode();
    }
}
