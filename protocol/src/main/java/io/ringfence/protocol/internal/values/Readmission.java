package io.ringfence.protocol.internal.values;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.ReplicaId;

/** A rebuilt replica votes again as the given incarnation, starting at the given entry. */
public record Readmission(ReplicaId replica, Incarnation incarnation, EntryId at) {}
