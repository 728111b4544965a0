/** Reads certificates and keys from PEM files, and makes SSL contexts of them. */
package io.ringfence.http.internal.pem;
