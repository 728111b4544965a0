/** The lines of a token file, and the rights that they grant. */
package io.ringfence.http.internal.token;
