package io.ringfence.entity;

/**
 * The running totals of {@link EntityClient#importFlow}. The first {@code imported + unchanged}
 * elements of the stream are durable.
 *
 * @param imported how many elements have created or replaced their entity
 * @param unchanged how many have left their entity as it was. An element that was applied, and then
 *     sent again after an overload or an outage, also counts here
 */
public record ImportProgress(long imported, long unchanged) {}
