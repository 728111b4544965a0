/** Internal: reads the journal of a stopped node for {@code ringfence journal}. */
package io.ringfence.persistence.internal.inspection;
