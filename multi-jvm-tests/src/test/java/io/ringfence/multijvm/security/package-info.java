/** TLS and tokens. */
package io.ringfence.multijvm.security;
