/**
 * An HTTP client of a group, for applications without Akka: keys, transactions, leases, timestamps,
 * sessions and watches. Start with {@link io.ringfence.client.RegistryClient}.
 *
 * <p>Methods block until they have an outcome, or until the client's timeout. Call them from
 * several threads to have several requests in flight.
 *
 * <p>A later release may add fields to the records that report a result or a rejection, so their
 * constructors are not API.
 */
package io.ringfence.client;
