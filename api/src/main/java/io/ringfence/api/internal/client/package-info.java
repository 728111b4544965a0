/** The client side of requests: timeouts, retries, sessions, watches and callbacks. */
package io.ringfence.api.internal.client;
