/** Runs the partitions of a node on top of ordinary groups (ADR 0069 and 0070). */
package io.ringfence.internal.node.partition;
