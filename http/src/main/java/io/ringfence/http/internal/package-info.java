/** Starts the HTTP server of a host, with the routes of all its groups. */
package io.ringfence.http.internal;
