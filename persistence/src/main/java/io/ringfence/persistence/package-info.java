/**
 * The journal, the snapshots and their database. Applications need only {@link
 * io.ringfence.persistence.Database}, to name a PostgreSQL server of their own.
 */
// A node calls these methods at startup, in this order: DataDirectory.open (locks the directory);
// EmbeddedPostgres.start, unless it was given a Database; DatabaseReadiness.await (checks that the
// database is available and durable); Schema.prepare (creates the tables); Journal.configure (the
// actor system's configuration); DatabaseChunkStore.open (claims the snapshot chunks). Each failure
// is a StartupException, whose message can be shown as it is. All SQL is in this package and its
// subpackages, which are internal.
package io.ringfence.persistence;
