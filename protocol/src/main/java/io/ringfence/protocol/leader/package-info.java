/** Internal: the rules of candidates and leaders for elections, replication and reads. */
package io.ringfence.protocol.leader;
