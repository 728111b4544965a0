/** TLS from certificates and keys in PEM files. */
package io.ringfence.http.tls;
