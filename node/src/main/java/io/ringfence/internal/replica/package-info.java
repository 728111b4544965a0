/** Internal: the parts of one replica of one group. */
package io.ringfence.internal.replica;
