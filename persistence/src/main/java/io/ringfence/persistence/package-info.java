/**
 * The journal, the snapshots and their database. The subpackages are internal.
 *
 * <p>A node calls these methods at startup, in this order: {@link
 * io.ringfence.persistence.DataDirectory#open} (locks the directory); {@link
 * io.ringfence.persistence.EmbeddedPostgres#start}, unless it was given a {@link
 * io.ringfence.persistence.Database}; {@link io.ringfence.persistence.DatabaseReadiness#await}
 * (checks that the database is available and durable); {@link
 * io.ringfence.persistence.Schema#prepare} (creates the tables); {@link
 * io.ringfence.persistence.Journal#configure} (the actor system's configuration); {@link
 * io.ringfence.persistence.snapshot.DatabaseChunkStore#open} (claims the snapshot chunks). Each
 * failure is a {@link io.ringfence.persistence.StartupException}, whose message can be shown as it
 * is. All SQL is in this package and its subpackages.
 */
package io.ringfence.persistence;
