package io.ringfence.protocol.effects;

/** Removes the events up to and including {@code upTo} from an outbox. Repeating it is harmless. */
public record Acknowledgement(String outbox, EventId upTo) {}
