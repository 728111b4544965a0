/** Internal: the binaries, the data directory and the processes of the embedded PostgreSQL. */
package io.ringfence.persistence.internal.postgres;
