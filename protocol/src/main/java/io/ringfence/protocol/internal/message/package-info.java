/** Internal: the messages between leaders and replicas, and from their actors to the rules. */
package io.ringfence.protocol.internal.message;
