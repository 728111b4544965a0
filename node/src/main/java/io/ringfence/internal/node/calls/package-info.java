/**
 * What an operator asks of partitions, from any node. {@link PartitionCalls} lists the operations.
 * Their records are the JSON that nodes of other releases read, so no field can be renamed.
 */
package io.ringfence.internal.node.calls;
