/** Load generators, and the checks of their results. */
package io.ringfence.multijvm.harness.load;
