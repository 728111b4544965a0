/** The HTTP server: connections, authentication, and the dispatch of requests to routes. */
package io.ringfence.http.internal.server;
