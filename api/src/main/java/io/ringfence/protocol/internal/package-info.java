/** Internal: the values of the protocol that applications do not see. */
package io.ringfence.protocol.internal;
