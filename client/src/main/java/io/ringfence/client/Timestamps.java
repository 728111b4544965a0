package io.ringfence.client;

/** {@code count} consecutive timestamps from {@code first}, issued to this caller only. */
public record Timestamps(long first, int count) {}
