/** The built-in state machines: the key-value registry, leases and timestamps. */
package io.ringfence.multijvm.primitives;
