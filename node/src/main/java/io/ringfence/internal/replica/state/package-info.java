/** Where a replica keeps its state, and how a state in the heap is measured and verified. */
package io.ringfence.internal.replica.state;
