package io.ringfence.app;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.replica.StoppedReplica;
import io.ringfence.persistence.BackupHeader;
import io.ringfence.persistence.BorrowedPostgres;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.Schema;
import io.ringfence.persistence.SessionLock;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.inspection.JournalInspection;
import io.ringfence.persistence.journal.StoreRecord;
import io.ringfence.persistence.snapshot.ChunksFinding.Verdict;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.SnapshotId;
import io.ringfence.protocol.log.Snapshot;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.replica.GroupRecovery;
import io.ringfence.protocol.replica.ReplicaState;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * A stopped node that an operator has opened: its data directory is locked, its database runs, and
 * its replica is loaded.
 */
public final class StoppedNode implements AutoCloseable {
    private final Hold hold;
    private final Database database;
    private final GroupReplica id;
    private final Config config;
    private final StoppedReplica opened;

    /** The locks that exclude other processes, and the embedded database server. */
    private record Hold(
            DataDirectory directory,
            Optional<BorrowedPostgres> embedded,
            Optional<SessionLock> lock)
            implements AutoCloseable {
        @Override
        public void close() {
            lock.ifPresent(SessionLock::close);
            embedded.ifPresent(BorrowedPostgres::close);
            directory.close();
        }
    }

    private StoppedNode(Hold hold, Database database, GroupReplica id, Config config) {
        this.hold = hold;
        this.database = database;
        this.id = id;
        this.config = config;
        this.opened = StoppedReplica.open(config, id.group(), id.replica());
    }

    /**
     * Opens an existing node, and creates nothing. Starts the embedded server if it is not running;
     * {@link #close} then stops it.
     *
     * @param external empty for the embedded database
     * @param file the operator's settings
     * @throws StartupException when a running process holds the directory or the database, when the
     *     directory does not belong to this replica, or when the database is unreachable or has no
     *     data of this replica
     */
    public static StoppedNode open(
            GroupReplica id, Path path, Optional<Database> external, Config file)
            throws InterruptedException {
        DataDirectory directory =
                DataDirectory.reopen(path, id.group(), id.replica(), external.isEmpty());
        return open(id, directory, external, file, true);
    }

    /**
     * Creates the directory and the schema, as a node does at its first start.
     *
     * @param external empty for the embedded database
     * @param file the operator's settings
     * @throws StartupException when the replica already has data
     */
    public static StoppedNode create(
            GroupReplica id, Path path, Optional<Database> external, Config file)
            throws InterruptedException {
        DataDirectory directory = DataDirectory.open(path, id.group(), id.replica());
        if (external.isEmpty() && Files.exists(directory.postgres())) {
            directory.close();
            throw new StartupException(path + " has data already: name an empty directory");
        }
        return open(id, directory, external, file, false);
    }

    private static StoppedNode open(
            GroupReplica id,
            DataDirectory directory,
            Optional<Database> external,
            Config file,
            boolean hasRows)
            throws InterruptedException {
        Hold hold = hold(id, directory, external, ConfigFactory.load(file));
        try {
            Database database =
                    external.orElseGet(hold.embedded().map(BorrowedPostgres::database)::get);
            if (!hasRows) Schema.prepare(database);
            requireRows(database, id, hasRows);
            StoreRecord store = new StoreRecord(directory.path(), directory.postgres());
            // A restore records the store that the operator named, in place of an earlier one.
            if (!hasRows) external.ifPresentOrElse(store::record, store::recordEmbedded);
            else if (external.isEmpty()) store.checkEmbedded();
            else store.check(database, List.of(id.persistenceId()));
            Config config =
                    Journal.configure(
                            standaloneConfig(id, file), database, id.group(), id.replica());
            return new StoppedNode(hold, database, id, config);
        } catch (RuntimeException e) {
            hold.close();
            throw e;
        }
    }

    private static Hold hold(
            GroupReplica id, DataDirectory directory, Optional<Database> external, Config all)
            throws InterruptedException {
        try {
            if (external.isEmpty()) {
                Optional<BorrowedPostgres> own =
                        Optional.of(BorrowedPostgres.start(directory, all));
                return new Hold(directory, own, Optional.empty());
            }
            SessionLock lock = SessionLock.take(external.get(), all, id.group(), id.replica());
            return new Hold(directory, Optional.empty(), Optional.of(lock));
        } catch (RuntimeException | InterruptedException e) {
            directory.close();
            throw e;
        }
    }

    private static Config standaloneConfig(GroupReplica id, Config file) {
        Config overrides =
                ConfigFactory.parseMap(
                        Map.of(
                                "ringfence.replica", id.replica().name(),
                                "akka.actor.provider", "local",
                                "akka.coordinated-shutdown.run-by-jvm-shutdown-hook", "off"),
                        "a replica alone");
        return RingfenceConfig.load(overrides.withFallback(file));
    }

    private static void requireRows(Database database, GroupReplica id, boolean wanted) {
        try (JournalInspection inspection = JournalInspection.of(database)) {
            List<String> all = inspection.persistenceIds();
            if (all.contains(id.persistenceId()) == wanted) return;
            String what = "replica '%s' of group '%s'".formatted(id.replica(), id.group());
            if (!wanted) throw new StartupException(database + " already has data of " + what);
            String others =
                    all.stream().map(StoppedNode::describe).collect(Collectors.joining(", "));
            throw new StartupException(
                    database
                            + " has no data of "
                            + what
                            + (all.isEmpty()
                                    ? ""
                                    : ", but " + others + ": name one with --replica and --group"));
        }
    }

    /** See {@link Journal#persistenceId}. */
    private static String describe(String persistenceId) {
        String[] parts = persistenceId.split("\\|");
        return parts.length == 3
                ? "'%s' of group '%s'".formatted(parts[2], parts[1])
                : persistenceId;
    }

    /**
     * The state of the replica.
     *
     * @throws StartupException when its journal cannot be read
     */
    public ReplicaState state() {
        try {
            return opened.state();
        } catch (CompletionException e) {
            throw new StartupException(
                    "the journal of replica "
                            + id.replica()
                            + " cannot be read: "
                            + e.getCause().getMessage(),
                    e);
        }
    }

    /** Why no snapshot can restore the state machine; empty if one can, or none is needed. */
    public Optional<String> flaw() {
        List<EntryId> named = state().snapshots().ids().stream().map(SnapshotId::at).toList();
        if (named.isEmpty()) return Optional.empty();
        boolean[] intact = {false};
        try (JournalInspection inspection = JournalInspection.of(database)) {
            inspection.chunks(
                    id.persistenceId(),
                    found ->
                            intact[0] |=
                                    named.contains(found.entryId())
                                            && found.verdict() == Verdict.WHOLE);
        }
        if (intact[0]) return Optional.empty();
        String all = named.stream().map(EntryId::toString).collect(Collectors.joining(" and "));
        return Optional.of("its snapshot at " + all + " is missing or damaged");
    }

    /**
     * Durably makes the replica the recovery source, if the protocol allows it.
     *
     * @param quarantined whether a quarantined replica is accepted
     * @throws CompletionException when it is unknown whether the change was written
     */
    public void foundAnew(boolean quarantined) {
        String nonce = UUID.randomUUID().toString();
        opened.tell(new Local.FoundAnew(nonce, quarantined, System.currentTimeMillis()));
    }

    /**
     * Restores a backup into an empty replica, and makes that replica the recovery source.
     *
     * @param in positioned after the header
     * @param progress receives the number of bytes written so far
     * @throws StartupException when the backup is damaged
     * @throws CompletionException when it is unknown whether the backup was restored
     */
    public void restore(BackupHeader saved, DataInputStream in, LongConsumer progress)
            throws IOException {
        state();
        write(id, config, opened, saved, in, progress);
    }

    /** Like {@link #restore}, for a partition of this node's group. */
    public void restorePartition(BackupHeader saved, DataInputStream in) throws IOException {
        GroupReplica partition = new GroupReplica(saved.group(), id.replica());
        requireRows(database, partition, false);
        Config own = Journal.configure(config, database, partition.group(), partition.replica());
        try (StoppedReplica replica =
                StoppedReplica.open(own, partition.group(), partition.replica())) {
            replica.state();
            write(partition, own, replica, saved, in, bytes -> {});
        }
    }

    private void write(
            GroupReplica target,
            Config settings,
            StoppedReplica replica,
            BackupHeader saved,
            DataInputStream in,
            LongConsumer progress)
            throws IOException {
        Snapshot initial = GroupRecovery.asFirstEntry(saved.snapshot(), System.currentTimeMillis());
        BackupHeader header = new BackupHeader(saved.group(), saved.founding(), initial);
        Ownership ownership = hold.lock().<Ownership>map(l -> l).orElse(Ownership.BY_DIRECTORY);
        try {
            Restoration.write(settings, ownership, target, header, in, progress);
        } catch (StartupException e) {
            String path = hold.directory().path().toString();
            throw new StartupException(
                    e.getMessage() + "; empty " + path + " before you try again", e);
        }
        String nonce = UUID.randomUUID().toString();
        replica.tell(new Local.RestoreBackup(nonce, header.founding(), header.snapshot()));
    }

    @Override
    public void close() {
        opened.close();
        hold.close();
    }
}
