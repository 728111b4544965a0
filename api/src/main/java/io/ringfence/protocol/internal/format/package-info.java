/** Internal: the data formats. */
package io.ringfence.protocol.internal.format;
