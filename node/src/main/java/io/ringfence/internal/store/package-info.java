/** The files in which a replica keeps its entities (ADR 0075). */
package io.ringfence.internal.store;
