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
import io.ringfence.protocol.replica.FoundingAnew;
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
    private final GroupReplica whose;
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

    private StoppedNode(Hold hold, Database database, GroupReplica whose, Config config) {
        this.hold = hold;
        this.database = database;
        this.whose = whose;
        this.config = config;
        this.opened = StoppedReplica.open(config, whose.group(), whose.replica());
    }

    /**
     * Opens an existing node, and creates nothing. Starts the embedded server if it is not running;
     * {@link #close} then stops it.
     *
     * @param given empty for the embedded database
     * @param file the operator's settings
     * @throws StartupException when a running process holds the directory or the database, when the
     *     directory does not belong to this replica, or when the database is unreachable or has no
     *     data of this replica
     */
    public static StoppedNode open(
            GroupReplica whose, Path path, Optional<Database> given, Config file)
            throws InterruptedException {
        DataDirectory directory =
                DataDirectory.reopen(path, whose.group(), whose.replica(), given.isEmpty());
        return open(whose, directory, given, file, true);
    }

    /**
     * Creates the directory and the schema, as a node does at its first start.
     *
     * @param given empty for the embedded database
     * @param file the operator's settings
     * @throws StartupException when the replica already has data
     */
    public static StoppedNode create(
            GroupReplica whose, Path path, Optional<Database> given, Config file)
            throws InterruptedException {
        DataDirectory directory = DataDirectory.open(path, whose.group(), whose.replica());
        if (given.isEmpty() && Files.exists(directory.postgres())) {
            directory.close();
            throw new StartupException(path + " has data already: name an empty directory");
        }
        return open(whose, directory, given, file, false);
    }

    private static StoppedNode open(
            GroupReplica whose,
            DataDirectory directory,
            Optional<Database> given,
            Config file,
            boolean hasRows)
            throws InterruptedException {
        Hold hold = hold(whose, directory, given, ConfigFactory.load(file));
        try {
            Database database =
                    given.orElseGet(hold.embedded().map(BorrowedPostgres::database)::get);
            if (!hasRows) Schema.prepare(database);
            requireRows(database, whose, hasRows);
            StoreRecord store = new StoreRecord(directory.path(), directory.postgres());
            // A restore records the store that the operator named, in place of an earlier one.
            if (!hasRows) given.ifPresentOrElse(store::record, store::recordEmbedded);
            else if (given.isEmpty()) store.checkEmbedded();
            else store.check(database, List.of(whose.persistenceId()));
            Config config =
                    Journal.configure(alone(whose, file), database, whose.group(), whose.replica());
            return new StoppedNode(hold, database, whose, config);
        } catch (RuntimeException e) {
            hold.close();
            throw e;
        }
    }

    private static Hold hold(
            GroupReplica whose, DataDirectory directory, Optional<Database> given, Config all)
            throws InterruptedException {
        try {
            if (given.isEmpty()) {
                Optional<BorrowedPostgres> own =
                        Optional.of(BorrowedPostgres.start(directory, all));
                return new Hold(directory, own, Optional.empty());
            }
            SessionLock lock = SessionLock.take(given.get(), all, whose.group(), whose.replica());
            return new Hold(directory, Optional.empty(), Optional.of(lock));
        } catch (RuntimeException | InterruptedException e) {
            directory.close();
            throw e;
        }
    }

    private static Config alone(GroupReplica whose, Config file) {
        Config overrides =
                ConfigFactory.parseMap(
                        Map.of(
                                "ringfence.replica", whose.replica().name(),
                                "akka.actor.provider", "local",
                                "akka.coordinated-shutdown.run-by-jvm-shutdown-hook", "off"),
                        "a replica alone");
        return RingfenceConfig.load(overrides.withFallback(file));
    }

    private static void requireRows(Database database, GroupReplica whose, boolean wanted) {
        try (JournalInspection inspection = JournalInspection.of(database)) {
            List<String> all = inspection.persistenceIds();
            if (all.contains(whose.persistenceId()) == wanted) return;
            String what = "replica '%s' of group '%s'".formatted(whose.replica(), whose.group());
            if (!wanted) throw new StartupException(database + " already has data of " + what);
            String others = all.stream().map(StoppedNode::named).collect(Collectors.joining(", "));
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
    private static String named(String persistenceId) {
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
                            + whose.replica()
                            + " cannot be read: "
                            + e.getCause().getMessage(),
                    e);
        }
    }

    /** Why no snapshot can restore the state machine; empty if one can, or none is needed. */
    public Optional<String> flaw() {
        List<EntryId> named = state().snapshots().ids().stream().map(SnapshotId::at).toList();
        if (named.isEmpty()) return Optional.empty();
        boolean[] whole = {false};
        try (JournalInspection inspection = JournalInspection.of(database)) {
            inspection.chunks(
                    whose.persistenceId(),
                    found ->
                            whole[0] |=
                                    named.contains(found.entryId())
                                            && found.verdict() == Verdict.WHOLE);
        }
        if (whole[0]) return Optional.empty();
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
        Snapshot begun = FoundingAnew.begun(saved.snapshot(), System.currentTimeMillis());
        BackupHeader header = new BackupHeader(saved.group(), saved.founding(), begun);
        Ownership ownership = hold.lock().<Ownership>map(l -> l).orElse(Ownership.BY_DIRECTORY);
        try {
            Restoration.write(config, ownership, whose, header, in, progress);
        } catch (StartupException e) {
            String path = hold.directory().path().toString();
            throw new StartupException(
                    e.getMessage() + "; empty " + path + " before you try again", e);
        }
        String nonce = UUID.randomUUID().toString();
        opened.tell(new Local.RestoreBackup(nonce, header.founding(), header.snapshot()));
    }

    @Override
    public void close() {
        opened.close();
        hold.close();
    }
}
