/** HTTP/1.1 for the Java client and the CLI. Internal API: it may change without notice. */
package io.ringfence.internal.client;
