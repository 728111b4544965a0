/** Snapshots, and replicas that catch up from them. */
package io.ringfence.multijvm.resync;
