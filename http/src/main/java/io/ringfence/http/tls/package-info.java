/**
 * TLS from certificates and keys in PEM files; start with {@link
 * io.ringfence.http.tls.ServerTls#read}.
 */
package io.ringfence.http.tls;
