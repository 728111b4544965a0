/** The actors that accept, route and serve client requests. */
package io.ringfence.internal.replica.request;
