package io.ringfence.app.internal.recovery;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.node.LocalCommand;
import io.ringfence.app.internal.node.Logging;
import io.ringfence.app.internal.node.NodeCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.LoadedSettings;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import io.ringfence.internal.replica.entity.store.SegmentInspection;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.codec.CorruptRecord;
import io.ringfence.persistence.internal.inspection.InspectionFailure;
import io.ringfence.persistence.internal.inspection.JournalFinding;
import io.ringfence.persistence.internal.inspection.JournalFinding.Row;
import io.ringfence.persistence.internal.inspection.JournalInspection;
import io.ringfence.persistence.internal.inspection.StateFinding;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkSql.Key;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.ChunksFinding;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.Discarded;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaLines;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.values.Invariants;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "journal",
        description = "Shows what a replica has written.",
        synopsisSubcommandLabel = "COMMAND")
public final class JournalCommand {
    @Command(
            name = "inspect",
            description = {
                "Shows the journal of a stopped replica: its state, its last events, "
                        + "its snapshots, and what is missing or damaged. It changes nothing.",
                "Exits with 1 when something is missing or damaged."
            })
    public static final class Inspect extends LocalCommand {
        private final Console console;
        private final LoadedSettings settings;

        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                description = "The data directory of a stopped node.")
        private Path dataDirectory;

        @Mixin private NodeCommand.DatabaseOptions database;

        @Option(
                names = "--group",
                paramLabel = "NAME",
                description = "Show only this group (default: all groups).")
        private String group;

        @Option(
                names = "--last",
                paramLabel = "N",
                defaultValue = "20",
                description = "How many of the last events to show (default: ${DEFAULT-VALUE}).")
        private int last;

        @Option(names = "--json", description = "Print JSON, one line for each replica.")
        private boolean json;

        Inspect(Console console, LoadedSettings settings) {
            this.console = console;
            this.settings = settings;
        }

        @Override
        public Integer call() throws InterruptedException {
            Logging.useStandardError();
            Optional<Database> external = external();
            try (JournalInspection inspection = open(external)) {
                boolean intact = true;
                for (String persistenceId : selected(inspection.persistenceIds())) {
                    ReplicaInspection replica = new ReplicaInspection(persistenceId, last);
                    Optional<EntityDirectory> entities =
                            external.isPresent()
                                    ? Optional.empty()
                                    : Optional.of(
                                            EntityDirectory.of(
                                                    dataDirectory, groupOf(persistenceId)));
                    intact &= replica.inspect(inspection, entities);
                    if (json) console.out().println(Json.text(replica.json()));
                    else replica.lines().forEach(console.out()::println);
                }
                return intact ? Exit.OK : Exit.REJECTED;
            } catch (InspectionFailure | StartupException e) {
                throw new CommandFailure(Exit.REJECTED, e.getMessage());
            }
        }

        private List<String> selected(List<String> all) {
            if (group == null) return all;
            List<String> ofGroup = all.stream().filter(id -> groupOf(id).equals(group)).toList();
            if (!ofGroup.isEmpty()) return ofGroup;
            List<String> groups = all.stream().map(Inspect::groupOf).distinct().toList();
            throw new CommandFailure(
                    Exit.REJECTED,
                    "the journal has no group "
                            + Table.plain(group)
                            + "; it has "
                            + (groups.isEmpty() ? "none" : String.join(", ", groups)));
        }

        /** A persistence id ends with {@code GROUP|REPLICA}. */
        private static String groupOf(String persistenceId) {
            String[] parts = persistenceId.split("\\|");
            return parts[Math.max(0, parts.length - 2)];
        }

        /** The command line takes precedence over the environment, which may be a node's. */
        private Optional<Database> external() {
            boolean directory = isTyped("--data-dir");
            if (directory && isTyped("--jdbc-url")) {
                throw usageError("--data-dir and --jdbc-url exclude each other");
            }
            return directory ? Optional.empty() : validated(database::database);
        }

        private JournalInspection open(Optional<Database> external) throws InterruptedException {
            if (external.isPresent()) return JournalInspection.of(external.get());
            if (dataDirectory != null) {
                return JournalInspection.ofDirectory(dataDirectory, settings.all());
            }
            throw usageError("give --data-dir or --jdbc-url, to say where the journal is");
        }
    }

    /** Inspects the journal of one replica, and formats the findings. */
    static final class ReplicaInspection {
        private final String persistenceId;
        private final int lastMax;
        private final Deque<String> events = new ArrayDeque<>();
        private final List<String> damage = new ArrayList<>();
        private final List<String> snapshots = new ArrayList<>();
        private final List<EntryId> present = new ArrayList<>();
        private final Set<Key> intact = new HashSet<>();
        private ReplicaState state;
        private long stateNumber;
        private long rows;
        private long discarded;
        private long copies;
        private long copiedBytes;

        /** Only the last {@code lastMax} events are shown. */
        ReplicaInspection(String persistenceId, int lastMax) {
            this.persistenceId = persistenceId;
            this.lastMax = lastMax;
            String replica = persistenceId.substring(persistenceId.lastIndexOf('|') + 1);
            this.state = ReplicaState.blank(ReplicaId.of(replica));
        }

        /** Reads the journal, and returns false if anything is missing or damaged. */
        boolean inspect(JournalInspection inspection, Optional<EntityDirectory> entities) {
            inspection.states(persistenceId, this::onState);
            inspection.events(persistenceId, this::onEvent);
            inspection.chunks(persistenceId, this::onChunks);
            checkMissing(state.snapshots());
            checkSegments(inspection, entities.map(SegmentInspection::new));
            if (copies > 0) {
                snapshots.add("copies of segments: %d, %,d bytes".formatted(copies, copiedBytes));
            }
            return damage.isEmpty();
        }

        private void onState(StateFinding found) {
            if (found.state().isEmpty()) {
                damage.add("Akka's snapshot at " + found.sequenceNumber() + ": " + found.problem());
                return;
            }
            state = found.state().get();
            stateNumber = found.sequenceNumber();
        }

        void onEvent(JournalFinding finding) {
            if (finding instanceof JournalFinding.ReadableRow found) {
                rows++;
                show(found.row(), fold(found.row(), found.event()));
            } else if (finding instanceof JournalFinding.Unreadable found) {
                rows++;
                damage.add("event " + found.row().sequenceNumber() + ": " + found.problem());
                show(found.row(), "cannot be read: " + found.problem());
            } else if (finding instanceof JournalFinding.Removed found) {
                remember(
                        "%8d  to %d are compacted into a snapshot"
                                .formatted(found.from(), found.to()));
            } else if (finding instanceof JournalFinding.Gap found) {
                damage.add("events " + found.from() + " to " + found.to() + " are missing");
            }
        }

        /** Replays an event, unless Akka's snapshot includes it, and returns its description. */
        private String fold(Row row, Event event) {
            String line = ReplicaLines.event(event);
            if (row.sequenceNumber() <= stateNumber) return line;
            try {
                Optional<Discarded> gone = Discarded.by(event, state, state.commitIndex());
                state = state.replay(event);
                if (gone.isEmpty()) return line;
                discarded += gone.get().count();
                return line + ", " + ReplicaLines.discarded(gone.get());
            } catch (Invariants.Violation e) {
                damage.add("event " + row.sequenceNumber() + " does not fit: " + e.getMessage());
                return line;
            }
        }

        private void show(Row row, String what) {
            remember("%8d  %s  %s".formatted(row.sequenceNumber(), row.written(), what));
        }

        private void remember(String line) {
            events.add(line);
            if (events.size() > lastMax) events.remove();
        }

        private void onChunks(ChunksFinding found) {
            if (found.verdict() == ChunksFinding.Verdict.WHOLE) {
                intact.add(new Key(found.entryId(), found.contentKey()));
            }
            if (found.entryId().equals(EntryId.ZERO)) {
                onCopy(found);
                return;
            }
            snapshots.add(
                    "snapshot %s: %s, %d chunks, %,d bytes%s"
                            .formatted(
                                    found.entryId(),
                                    found.verdict().name().toLowerCase(Locale.ROOT),
                                    found.chunks(),
                                    found.bytes(),
                                    describeUse(found.entryId())));
            present.add(found.entryId());
            boolean partial = found.verdict() == ChunksFinding.Verdict.INCOMPLETE;
            boolean named = !describeUse(found.entryId()).isEmpty();
            if (found.verdict() == ChunksFinding.Verdict.CORRUPT || (partial && named)) {
                damage.add(
                        "snapshot " + found.entryId() + ": " + String.join("; ", found.problems()));
            }
        }

        /** An incomplete copy is no damage: the replica was writing or removing it. */
        private void onCopy(ChunksFinding found) {
            copies++;
            copiedBytes += found.bytes();
            if (found.verdict() == ChunksFinding.Verdict.CORRUPT) {
                damage.add(
                        "the copy of a segment, which a running replica writes anew from an intact"
                                + " file: "
                                + String.join("; ", found.problems()));
            }
        }

        /** Describes which of the kept snapshots is at that entry; empty if neither is. */
        private String describeUse(EntryId at) {
            KeptSnapshots kept = state.snapshots();
            if (isAt(kept.newest(), at)) return ", the newest";
            return isAt(kept.before(), at) ? ", the one before" : "";
        }

        private static boolean isAt(Optional<Snapshot> snapshot, EntryId at) {
            return snapshot.map(Snapshot::at).equals(Optional.of(at));
        }

        /** Only a missing newest snapshot is damage: earlier releases kept a single snapshot. */
        private void checkMissing(KeptSnapshots kept) {
            for (SnapshotId id : kept.ids()) {
                if (present.contains(id.at())) continue;
                snapshots.add("snapshot " + id.at() + ": missing" + describeUse(id.at()));
                boolean newest = isAt(kept.newest(), id.at());
                if (newest) damage.add("snapshot " + id.at() + " is missing");
            }
        }

        /** In data format 4 no snapshot is segmented, and each start writes the files anew. */
        private void checkSegments(
                JournalInspection inspection, Optional<SegmentInspection> files) {
            KeptSnapshots kept = state.snapshots();
            List<ChunkedSnapshot> heads =
                    Stream.concat(kept.newest().stream(), kept.before().stream())
                            .filter(Snapshot::segmented)
                            .map(each -> ChunkNames.of(each.id()))
                            .filter(head -> intact.contains(Key.of(head)))
                            .toList();
            if (files.isEmpty()) {
                if (!heads.isEmpty()) snapshots.add("the files in entities/ are not checked");
                return;
            }
            for (ChunkedSnapshot head : heads) {
                try {
                    files.get()
                            .check(inspection.records(persistenceId, head))
                            .forEach(flaw -> onFlaw(head.entryId(), flaw));
                } catch (ChunkFailure | CorruptRecord | IllegalArgumentException e) {
                    damage.add("snapshot " + head.entryId() + " cannot be read: " + e.getMessage());
                }
            }
        }

        /**
         * A missing file that only the snapshot before lists is not damage: a replica that lost its
         * directory restores only the files of the newest.
         */
        private void onFlaw(EntryId at, SegmentInspection.Flaw flaw) {
            String line = "snapshot " + at + describeUse(at) + ": " + flaw.problem();
            if (intact.contains(Key.of(flaw.copy()))) line += "; the database has a copy";
            if (flaw.missing() && !isAt(state.snapshots().newest(), at)) snapshots.add(line);
            else damage.add(line);
        }

        /** The content of {@link #lines} as JSON. */
        ObjectNode json() {
            ObjectNode json = Json.object();
            json.put("persistenceId", persistenceId);
            json.put("remembers", ReplicaLines.replica(state, VolatileState.NONE));
            json.put("events", rows).put("discarded", discarded);
            snapshots.forEach(json.putArray("snapshots")::add);
            events.stream().map(String::strip).forEach(json.putArray("last")::add);
            damage.forEach(json.putArray("damage")::add);
            return json;
        }

        List<String> lines() {
            List<String> lines = new ArrayList<>();
            lines.add(persistenceId);
            lines.add("  " + ReplicaLines.replica(state, VolatileState.NONE));
            lines.add(
                    "  %d events in the journal, %d entries discarded in them"
                            .formatted(rows, discarded));
            snapshots.forEach(line -> lines.add("  " + line));
            events.forEach(line -> lines.add("  " + line));
            damage.forEach(line -> lines.add("  DAMAGE " + line));
            return lines;
        }
    }
}
