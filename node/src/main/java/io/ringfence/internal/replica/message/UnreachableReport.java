package io.ringfence.internal.replica.message;

import akka.cluster.UniqueAddress;
import java.util.List;

/** The members that the voter on a node cannot reach. Repeated as long as there are any. */
public record UnreachableReport(UniqueAddress at, List<UniqueAddress> members) implements Wire {}
