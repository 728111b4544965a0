package io.ringfence.outbox.internal;

import java.util.function.Function;

/**
 * Says which events are delivered one at a time: those with equal keys.
 *
 * @param byEntity whether the key is the event's entity, which is known even if the event cannot be
 *     decoded
 */
public record DeliveryKey<E>(Function<? super E, ?> function, boolean byEntity) {}
