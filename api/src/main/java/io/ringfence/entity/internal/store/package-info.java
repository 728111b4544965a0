/** Stores the bytes of entities by their ids (ADR 0075). Not API. */
package io.ringfence.entity.internal.store;
