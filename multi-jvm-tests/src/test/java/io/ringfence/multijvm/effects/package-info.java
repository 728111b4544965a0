/** Timers and outboxes, in the service of {@code examples/seats}. */
package io.ringfence.multijvm.effects;
