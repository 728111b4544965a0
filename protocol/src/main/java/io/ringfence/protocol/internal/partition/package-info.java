/** The rules of partitions: their placement, their moves, and the messages between them. */
package io.ringfence.protocol.internal.partition;
