package io.ringfence.api;

/**
 * Events of one state machine as bytes. They are kept in logs for as long as the group lives: what
 * was once written must stay readable, and keep its meaning.
 *
 * <p>Called on actor threads, from several at once; must not block.
 *
 * @param <E> events
 */
public interface EventCodec<E> {
    byte[] encode(E event);

    /**
     * @throws IllegalArgumentException when the bytes are not a valid event; the message says why
     */
    E decode(byte[] bytes);
}
