package io.ringfence.api;

/**
 * Commands, queries and replies of one state machine as bytes. Commands are kept in logs for as
 * long as the group lives: what was once written must stay readable.
 *
 * <p>Called on actor threads, from several at once; must not block.
 *
 * @param <C> commands and queries
 * @param <R> replies
 */
public interface Codec<C, R> {
    byte[] encodeCommand(C command);

    /**
     * @throws IllegalArgumentException when the bytes are not a valid command; the message says why
     */
    C decodeCommand(byte[] bytes);

    byte[] encodeReply(R reply);

    /**
     * Encodes a reply for the given state machine version. Sessions store replies, and all replicas
     * must store the same bytes, so a codec may change its encoding only with a new version. The
     * version is 0 while some replicas run a build without versions.
     */
    default byte[] encodeReply(R reply, int version) {
        return encodeReply(reply);
    }

    /**
     * @throws IllegalArgumentException when the bytes are not a valid reply; the message says why
     */
    R decodeReply(byte[] bytes);
}
