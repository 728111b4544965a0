/** Internal: the state of a replica, and the rules by which it handles each message. */
package io.ringfence.protocol.internal.replica;
