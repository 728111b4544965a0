package io.ringfence.app.internal.recovery;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.internal.Partition;
import io.ringfence.internal.node.partition.RestoredGroups;
import io.ringfence.internal.node.partition.StoredPartitions;
import io.ringfence.internal.node.partition.StoredTable;
import io.ringfence.internal.replica.core.StoppedReplica;
import io.ringfence.internal.replica.entity.DividedFeed;
import io.ringfence.internal.replica.entity.store.EntityBackup;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.Schema;
import io.ringfence.persistence.SessionLock;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.inspection.BorrowedPostgres;
import io.ringfence.persistence.internal.inspection.JournalInspection;
import io.ringfence.persistence.internal.journal.StoreRecord;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkStores;
import io.ringfence.persistence.internal.snapshot.ChunksFinding.Verdict;
import io.ringfence.persistence.internal.snapshot.ReplicaRows;
import io.ringfence.persistence.internal.snapshot.SnapshotRecords;
import io.ringfence.persistence.internal.timeline.Acknowledgements;
import io.ringfence.persistence.internal.timeline.GuardedLock;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.GroupRecovery;
import io.ringfence.protocol.internal.replica.LostWrites;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A stopped node that an operator has opened: its data directory is locked, and its database runs.
 * Its replicas are loaded one at a time, so that a small heap is enough.
 */
public final class StoppedNode implements AutoCloseable {
    /** The nonce of a quarantine that is only shown, so that findings stay comparable. */
    private static final String UNWRITTEN = "unwritten";

    /**
     * A node tries again after its short timeouts, but a command would fail, as on a busy machine.
     */
    private static final Config LONG_TIMEOUTS =
            ConfigFactory.parseString(
                    """
                    akka-persistence-jdbc.shared-databases.ringfence.db.connectionTimeout = 20000
                    ringfence.chunk-store.connection-timeout = 20 s
                    """);

    private final Hold hold;
    private final Database database;
    private final GroupReplica id;
    private final Config config;
    private final Optional<GuardedLock> guarded;
    private Optional<Loaded> loaded = Optional.empty();

    private record Loaded(String group, StoppedReplica replica) {}

    /** What the database must have of the replica that the operator named. */
    private enum Expected {
        /** Its data, or that of one of its partitions. */
        DATA,
        /** Any data, or none. The directory must have recorded this database, or none yet. */
        ROOM,
        /** As {@link #ROOM}, but the directory may have recorded another database. */
        NOTHING
    }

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
        Path directory = hold.directory().path();
        this.guarded =
                hold.lock()
                        .map(
                                lock ->
                                        new GuardedLock(
                                                lock, database, new Acknowledgements(directory)));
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
        return open(id, directory, external, file, Expected.DATA, node -> {});
    }

    /**
     * Creates the directory and the schema, as a node does at its first start. The directory may
     * hold replicas of other groups.
     *
     * @param external empty for the embedded database
     * @param file the operator's settings
     * @param check throws if data of the replica is in the way, before the directory records the
     *     database
     */
    public static StoppedNode extend(
            GroupReplica id,
            Path path,
            Optional<Database> external,
            Config file,
            Consumer<StoppedNode> check)
            throws InterruptedException {
        if (!DataDirectory.isShared(path, id.group(), external.isEmpty())) {
            DataDirectory directory = DataDirectory.open(path, id.group(), id.replica());
            return open(id, directory, external, file, Expected.NOTHING, check);
        }
        DataDirectory directory = DataDirectory.reopen(path, id.group(), id.replica(), false);
        return open(id, directory, external, file, Expected.ROOM, check);
    }

    private static StoppedNode open(
            GroupReplica id,
            DataDirectory directory,
            Optional<Database> external,
            Config file,
            Expected expected,
            Consumer<StoppedNode> check)
            throws InterruptedException {
        StoreRecord store = new StoreRecord(directory.path(), directory.postgres());
        Hold hold = hold(id, directory, external, ConfigFactory.load(file), expected);
        Optional<StoppedNode> node = Optional.empty();
        try {
            Database database =
                    external.orElseGet(hold.embedded().map(BorrowedPostgres::database)::get);
            if (expected == Expected.DATA) requireData(database, id, true);
            if (expected != Expected.NOTHING && external.isPresent()) {
                store.check(database, List.of(id.persistenceId()));
            }
            if (expected != Expected.DATA) Schema.prepare(database);
            Config config = Journal.configure(standaloneConfig(id, file), database);
            node = Optional.of(new StoppedNode(hold, database, id, config));
            check.accept(node.get());
            // A restore records the store that the operator named, in place of an earlier one.
            if (expected != Expected.DATA) {
                external.ifPresentOrElse(store::record, store::recordEmbedded);
            }
            return node.get();
        } catch (RuntimeException e) {
            node.ifPresentOrElse(StoppedNode::close, hold::close);
            throw e;
        }
    }

    private static Hold hold(
            GroupReplica id,
            DataDirectory directory,
            Optional<Database> external,
            Config all,
            Expected expected)
            throws InterruptedException {
        try {
            if (external.isEmpty()) {
                if (expected != Expected.NOTHING) {
                    new StoreRecord(directory.path(), directory.postgres()).checkEmbedded();
                }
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
        return RingfenceConfig.load(overrides.withFallback(file).withFallback(LONG_TIMEOUTS));
    }

    private static List<String> persistenceIds(Database database) {
        try (JournalInspection inspection = JournalInspection.of(database)) {
            return inspection.persistenceIds();
        }
    }

    private void requireRoom(String group) {
        String persistenceId = Journal.persistenceId(group, id.replica());
        if (!persistenceIds(database).contains(persistenceId)) return;
        throw new StartupException(
                "%s already has data of replica %s. If that is not needed: %s"
                        .formatted(database, describe(persistenceId), emptying(group)));
    }

    private String emptying(String group) {
        return GroupRecovery.emptyCommand(group, id.replica(), hold.directory().path().toString());
    }

    /**
     * Deletes a replica that was never in a group, or that has only this backup, so that a restore
     * can be repeated. Throws a {@link StartupException} if the replica has any other data.
     */
    public void makeRoom(BackupHeader saved) {
        String group = saved.group();
        if (persistenceIds(database).contains(Journal.persistenceId(group, id.replica()))) {
            ReplicaState state = state(group);
            boolean blank = state.log().isEmpty() && state.founding().isEmpty();
            if (!blank && !hasOnly(state, saved.snapshot())) requireRoom(group);
        }
        empty(group);
    }

    private static boolean hasOnly(ReplicaState state, Snapshot saved) {
        return state.isRecoverySource()
                && state.snapshot()
                        .filter(own -> own.content().equals(saved.content()))
                        .filter(own -> own.at().equals(state.log().lastId()))
                        .isPresent();
    }

    /** All that this node has of a group with partitions. */
    public StoredPartitions stored(String group) {
        Path directory = hold.directory().path();
        return StoredPartitions.of(
                new StoredPartitions.Place(group, id.replica(), directory, database),
                new RestoredGroups(directory).names());
    }

    private static void requireData(Database database, GroupReplica id, boolean orPartitions) {
        List<String> all = persistenceIds(database);
        if (all.contains(id.persistenceId())) return;
        if (orPartitions && !groups(id, all).isEmpty()) return;
        String others = all.stream().map(StoppedNode::describe).collect(Collectors.joining(", "));
        throw new StartupException(
                database
                        + " has no data of replica "
                        + describe(id.persistenceId())
                        + (all.isEmpty()
                                ? ""
                                : ", but " + others + ": name one with --replica and --group"));
    }

    /** Throws a {@link StartupException} unless the replica that the operator named has data. */
    public void requireData() {
        requireData(database, id, false);
    }

    /** See {@link Journal#persistenceId}. */
    private static String describe(String persistenceId) {
        String[] parts = persistenceId.split("\\|");
        return parts.length == 3
                ? "'%s' of group '%s'".formatted(parts[2], parts[1])
                : persistenceId;
    }

    /** Of the group that the operator named and of its partitions, those that have data here. */
    public List<String> groups() {
        return groups(id, persistenceIds(database));
    }

    private static List<String> groups(GroupReplica id, List<String> persistenceIds) {
        Stream<String> partitions =
                IntStream.range(0, Partition.COUNT_MAX)
                        .mapToObj(p -> Partition.name(id.group(), p));
        return Stream.concat(Stream.of(id.group()), partitions)
                .filter(
                        group ->
                                persistenceIds.contains(Journal.persistenceId(group, id.replica())))
                .toList();
    }

    private StoppedReplica replica(String group) {
        if (loaded.filter(open -> open.group().equals(group)).isEmpty()) {
            unload();
            Config own = Journal.configure(config, database, group, id.replica());
            loaded = Optional.of(new Loaded(group, StoppedReplica.open(own, group, id.replica())));
        }
        return loaded.orElseThrow().replica();
    }

    private void unload() {
        loaded.ifPresent(open -> open.replica().close());
        loaded = Optional.empty();
    }

    /**
     * The state of this node's replica of a group. It is quarantined if its database may have lost
     * writes, as it would be at the node's start.
     *
     * @throws StartupException when its journal cannot be read
     */
    public ReplicaState state(String group) {
        try {
            ReplicaState stored = replica(group).state();
            return ReplicaRules.fold(stored, quarantine(group, stored, UNWRITTEN));
        } catch (CompletionException e) {
            throw new StartupException(
                    ("the journal of replica %s cannot be read: %s. After a timeout, repeat the"
                                    + " command. If the journal is damaged, and another replica"
                                    + " or a backup has the data: %s")
                            .formatted(id.replica(), e.getCause().getMessage(), emptying(group)),
                    e);
        }
    }

    private List<Event> quarantine(String group, ReplicaState stored, String nonce) {
        return guarded.flatMap(lock -> lock.loss(persistenceId(group), stored))
                .map(loss -> LostWrites.on(stored, loss, nonce).events())
                .orElse(List.of());
    }

    /** Loads a replica, whose journal is about to differ from what the node has recorded. */
    private StoppedReplica rewritten(String group) {
        StoppedReplica replica = replica(group);
        List<Event> events = quarantine(group, replica.state(), UUID.randomUUID().toString());
        replica.write(state -> events);
        release(group);
        return replica;
    }

    private void release(String group) {
        guarded.ifPresent(lock -> lock.guard(persistenceId(group)).release());
    }

    private String persistenceId(String group) {
        return Journal.persistenceId(group, id.replica());
    }

    /** Why no snapshot can restore the state machine; empty if one can, or none is needed. */
    public Optional<String> flaw(String group) {
        KeptSnapshots kept = state(group).snapshots();
        List<EntryId> named = kept.ids().stream().map(SnapshotId::at).toList();
        if (named.isEmpty()) return Optional.empty();
        Set<EntryId> whole = new HashSet<>();
        try (JournalInspection inspection = JournalInspection.of(database)) {
            inspection.chunks(
                    Journal.persistenceId(group, id.replica()),
                    found -> {
                        if (found.verdict() == Verdict.WHOLE) whole.add(found.entryId());
                    });
        }
        boolean intact =
                Stream.concat(kept.newest().stream(), kept.before().stream())
                        .anyMatch(each -> whole.contains(each.at()) && hasSegments(group, each));
        if (intact) return Optional.empty();
        String all = named.stream().map(EntryId::toString).collect(Collectors.joining(" and "));
        return Optional.of("its snapshot at " + all + " is missing or damaged");
    }

    private boolean hasSegments(String group, Snapshot snapshot) {
        if (!snapshot.segmented()) return true;
        try (Restoration stored = restoration(group)) {
            return stored.hasSegments(snapshot);
        }
    }

    private Restoration restoration(String group) {
        return new Restoration(
                ChunkStores.of(config).open(group, id.replica(), ownership()),
                EntityDirectory.of(hold.directory().path(), group),
                hold.embedded().isEmpty());
    }

    /** The number of partitions; 0 unless the group's replica is a placement table that has it. */
    public int partitions() {
        return partitions(id.group());
    }

    /** Like {@link #partitions()}, for any group of this node. */
    public int partitions(String group) {
        return StoredTable.partitions(
                state(group), () -> ChunkStores.of(config).open(group, id.replica(), ownership()));
    }

    /**
     * Durably makes a replica the recovery source, if the protocol allows it.
     *
     * @param quarantined whether a quarantined replica is accepted
     * @throws CompletionException when it is unknown whether the change was written
     */
    public void foundAnew(String group, boolean quarantined) {
        String nonce = UUID.randomUUID().toString();
        rewritten(group).tell(new Local.FoundAnew(nonce, quarantined, System.currentTimeMillis()));
    }

    /**
     * Writes the events of a rule to a replica's journal, all or none.
     *
     * @throws CompletionException when it is unknown whether they were written
     */
    public void write(String group, Function<ReplicaState, List<Event>> rule) {
        rewritten(group).write(rule);
    }

    /**
     * Deletes the journal and the snapshots of one replica, all or none.
     *
     * @throws ChunkFailure.Unavailable when it is unknown whether they were deleted
     */
    public void empty(String group) {
        unload();
        EntityDirectory.of(hold.directory().path(), group).delete();
        release(group);
        new ReplicaRows(database).delete(Journal.persistenceId(group, id.replica()), ownership());
    }

    private Ownership ownership() {
        return hold.lock().<Ownership>map(lock -> lock).orElse(Ownership.BY_DIRECTORY);
    }

    /**
     * Restores a backup into the empty replica of its group, and makes that the recovery source.
     *
     * @param in positioned after the header
     * @param progress receives the number of bytes written so far
     * @throws StartupException when the backup is damaged, or the replica has data
     * @throws CompletionException when it is unknown whether the backup was restored
     */
    public void restore(BackupHeader saved, DataInputStream in, LongConsumer progress)
            throws IOException {
        GroupReplica target = new GroupReplica(saved.group(), id.replica());
        requireRoom(target.group());
        state(target.group());
        Snapshot initial = GroupRecovery.asFirstEntry(saved.snapshot(), System.currentTimeMillis());
        BackupHeader header = new BackupHeader(saved.group(), saved.founding(), initial);
        try (Restoration restoration = restoration(target.group())) {
            restoration.write(header, in, progress);
        } catch (ChunkFailure e) {
            throw new StartupException("the backup cannot be restored: " + e.getMessage(), e);
        } catch (StartupException e) {
            empty(target.group());
            throw e;
        }
        install(header);
    }

    /**
     * Like the restore of a backup, for a snapshot that is made from several.
     *
     * @param former the header of one of those
     * @param first the first entry of the new group
     */
    public void restore(
            String group, BackupHeader former, LogPosition first, SnapshotRecords records) {
        restore(group, former, into -> into.write(first, former.snapshot().chain(), records));
    }

    /** The same for entities, in the data format of that entry. */
    public void restore(
            String group,
            BackupHeader former,
            LogPosition first,
            PendingEffects effects,
            EntityBackup.Entries entries,
            DividedFeed feed) {
        restore(
                group,
                former,
                into -> into.write(first, former.snapshot().chain(), effects, entries, feed));
    }

    private void restore(
            String group, BackupHeader former, Function<Restoration, Snapshot> writing) {
        requireRoom(group);
        Snapshot snapshot;
        try (Restoration restoration = restoration(group)) {
            snapshot = writing.apply(restoration);
        } catch (ChunkFailure | StateUnavailable e) {
            throw new StartupException("the backup cannot be written: " + e.getMessage(), e);
        }
        Founding old = former.founding();
        install(
                new BackupHeader(
                        group,
                        new Founding(
                                new GroupId(group, old.group().nonce()), old.term(), old.voters()),
                        snapshot));
    }

    private void install(BackupHeader stored) {
        String nonce = UUID.randomUUID().toString();
        release(stored.group());
        replica(stored.group())
                .tell(new Local.RestoreBackup(nonce, stored.founding(), stored.snapshot()));
    }

    /** The state of the replica that the operator named. */
    public ReplicaState state() {
        return state(id.group());
    }

    @Override
    public void close() {
        unload();
        hold.close();
    }
}
