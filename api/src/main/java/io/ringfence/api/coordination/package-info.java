/**
 * Akka's own coordination lease, held in a Ringfence group; start with {@link
 * io.ringfence.api.coordination.RingfenceLease}.
 */
package io.ringfence.api.coordination;
