/**
 * An HTTP client of a group, for applications without Akka: keys, transactions, leases, timestamps,
 * sessions and watches. Start with {@link io.ringfence.client.RegistryClient}.
 *
 * <p>Methods block until they have an outcome, or until the client's timeout. Call them from
 * several threads to have several requests in flight.
 */
package io.ringfence.client;
