/** Writes the certificates and the token that protect a group. */
package io.ringfence.app.internal.secrets;
