/** The sorted pages of entities: their changes in the heap, and their files (ADR 0075). */
package io.ringfence.entity.internal.store;
