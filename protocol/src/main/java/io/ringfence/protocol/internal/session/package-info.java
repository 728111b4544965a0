/** Internal: client sessions, which ensure that a retried command is applied only once. */
package io.ringfence.protocol.internal.session;
