/** Linearizability under faults, and the guarantees of each kind of read. */
package io.ringfence.multijvm.consistency;
