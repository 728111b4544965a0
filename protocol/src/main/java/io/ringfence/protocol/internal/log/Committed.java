package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.Index;

/** The entries of a log up to {@code index}, which a quorum has, possibly without this replica. */
public record Committed(Log log, Index index) {}
