/** The status and health routes, and the status page. */
package io.ringfence.http.internal.status;
