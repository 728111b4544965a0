/**
 * The status page and the HTTP routes for an application's own groups; start with {@link
 * io.ringfence.http.OperatorHttp}.
 */
package io.ringfence.http;
