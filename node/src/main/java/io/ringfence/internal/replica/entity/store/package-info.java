/** The entities of one replica: their changes in the heap, and their segment files (ADR 0009). */
package io.ringfence.internal.replica.entity.store;
