/** Internal: the encodings of the protocol's events, states and messages. */
package io.ringfence.persistence.internal.codec;
