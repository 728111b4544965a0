/** Clients, their sessions and watches, and nodes that clients overload. */
package io.ringfence.multijvm.clients;
