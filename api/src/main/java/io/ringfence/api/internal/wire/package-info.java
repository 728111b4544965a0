/** The messages between services and nodes, and their binary format. */
package io.ringfence.api.internal.wire;
