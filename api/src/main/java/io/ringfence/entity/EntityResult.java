package io.ringfence.entity;

/**
 * The result of {@link EntityClient#submitAndAwaitWithReply}.
 *
 * @param reply of the command; null if the kind's replies are {@code Void}
 * @param state the first one that satisfied the condition
 */
public record EntityResult<S, R>(R reply, S state) {}
