/** Internal: how a replica finds the other replicas of its group, and notices their exit. */
package io.ringfence.internal.replica.peers;
