/** TLS for connections to a node, and the checks of TLS between nodes. */
package io.ringfence.http.internal.tls;
