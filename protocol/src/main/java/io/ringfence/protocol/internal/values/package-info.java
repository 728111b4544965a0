/** Internal: the values that the rules of replicas and leaders share. */
package io.ringfence.protocol.internal.values;
