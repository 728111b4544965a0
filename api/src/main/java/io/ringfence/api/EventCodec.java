package io.ringfence.api;

/**
 * Encodes and decodes the events of a state machine. Events stay in the log for the lifetime of the
 * group, so all earlier encodings must remain readable, and keep their meaning.
 *
 * <p>Called concurrently on actor threads; must not block.
 *
 * @param <E> events
 */
public interface EventCodec<E> {
    byte[] encode(E event);

    /**
     * @throws IllegalArgumentException if the bytes are not a valid event
     */
    E decode(byte[] bytes);
}
