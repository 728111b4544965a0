/** Internal: what the delivery of an outbox and a target that stores its position share. */
package io.ringfence.outbox.internal;
