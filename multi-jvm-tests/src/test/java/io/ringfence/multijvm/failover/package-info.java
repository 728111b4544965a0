/** Nodes that are killed, paused or short of CPU. */
package io.ringfence.multijvm.failover;
