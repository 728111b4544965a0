/** Internal: writing, inspecting and deleting journal rows, and the locks that protect them. */
package io.ringfence.persistence.internal.journal;
