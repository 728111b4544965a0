/** The HTTP server for applications that host their own groups. */
package io.ringfence.http;
