/**
 * A linearizability checker. {@code History} records requests and responses, {@code Model}
 * specifies a register or a counter, and {@code Checker} searches for a linearization. Nothing here
 * depends on a cluster.
 */
package io.ringfence.multijvm.harness.history;
