package io.ringfence.protocol;

/** A rebuilt replica votes again, as the incarnation named, from this entry on. */
public record Readmission(ReplicaId replica, Incarnation incarnation, EntryId at) {}
