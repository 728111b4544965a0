/** Internal: the shape of a release's types, and how two shapes differ (ADR 0072). */
package io.ringfence.protocol.internal.types;
