/**
 * Internal: how the requests of services reach a group.
 *
 * <p>A service's {@code ClientActor} contacts the gateway of each node that may host the group,
 * which is the actor {@code /system/ringfence-GROUP/door}, and sends its requests to the first one
 * that responds. That node routes them to the leader like the requests of its own clients.
 */
package io.ringfence.api.internal.client;
