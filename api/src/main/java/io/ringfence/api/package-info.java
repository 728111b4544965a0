/**
 * The API for state machines, and for services that use a group; to write a state machine, start
 * with {@link io.ringfence.api.EventSourced}. To use a group from a node without a replica, start
 * with {@link io.ringfence.api.RingfenceClient}. Each request ends in an {@link
 * io.ringfence.api.Outcome}.
 */
package io.ringfence.api;
