/** Clients that put a cluster under load, and the checks of what they were told. */
package io.ringfence.multijvm.harness.load;
