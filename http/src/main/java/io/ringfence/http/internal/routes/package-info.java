/** The routes of the HTTP API. */
package io.ringfence.http.internal.routes;
