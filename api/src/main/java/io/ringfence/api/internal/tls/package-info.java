/** Mutual TLS between the members of a cluster, with or without a replica. */
package io.ringfence.api.internal.tls;
