package io.ringfence.client;

/**
 * A range of {@code count} consecutive timestamps, starting at {@code first}, that only this caller
 * has.
 */
public record Timestamps(long first, int count) {}
