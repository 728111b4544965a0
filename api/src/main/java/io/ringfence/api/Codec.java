package io.ringfence.api;

/**
 * Encodes and decodes the commands, queries and replies of a state machine. Commands stay in the
 * log for the lifetime of the group, so all earlier encodings must remain readable.
 *
 * <p>Called concurrently on actor threads; must not block.
 *
 * @param <C> commands and queries
 * @param <R> replies
 */
public interface Codec<C, R> {
    byte[] encodeCommand(C command);

    /**
     * @throws IllegalArgumentException if the bytes are not a valid command
     */
    C decodeCommand(byte[] bytes);

    byte[] encodeReply(R reply);

    /**
     * Encodes a reply for the given state machine version. Sessions store replies, and all replicas
     * must store the same bytes, so a codec may change its encoding only with a new version. The
     * version is 0 for entries that precede the first version in the log.
     */
    default byte[] encodeReply(R reply, int version) {
        return encodeReply(reply);
    }

    /**
     * @throws IllegalArgumentException if the bytes are not a valid reply
     */
    R decodeReply(byte[] bytes);
}
