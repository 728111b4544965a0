/** Delivers the events that decisions publish: see {@link io.ringfence.outbox.Outbox}. */
package io.ringfence.outbox;
