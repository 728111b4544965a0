/**
 * Starts, observes and breaks clusters of real nodes. Read {@link
 * io.ringfence.multijvm.harness.TestCluster} first.
 */
package io.ringfence.multijvm.harness;
