package io.ringfence.protocol;

/** A rebuilt replica votes again as the given incarnation, starting at the given entry. */
public record Readmission(ReplicaId replica, Incarnation incarnation, EntryId at) {}
