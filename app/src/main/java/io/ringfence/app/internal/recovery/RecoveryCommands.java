package io.ringfence.app.internal.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.internal.Partition;
import io.ringfence.app.internal.backup.BackupSet;
import io.ringfence.app.internal.backup.FrozenBackup;
import io.ringfence.app.internal.node.LocalCommand;
import io.ringfence.app.internal.node.Logging;
import io.ringfence.app.internal.node.NodeCommand;
import io.ringfence.app.internal.node.NodeSettings;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.FileProgress;
import io.ringfence.app.internal.support.Input;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.LoadedSettings;
import io.ringfence.internal.node.partition.RestoredGroups;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.inspection.InspectionFailure;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.replica.GroupRecovery;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that recover a group from a stopped replica, or restore it from a backup. */
public final class RecoveryCommands {
    private RecoveryCommands() {}

    static CommandFailure unknownOutcome(Throwable cause) {
        return new CommandFailure(
                Exit.UNKNOWN,
                "it may have been done; run the command again to see: " + cause.getMessage());
    }

    /** The options that name the replica of a data directory. */
    static final class ReplicaOptions {
        @Option(
                names = "--replica",
                paramLabel = "ID",
                required = true,
                description = "The replica whose data directory it is.")
        private String replica;

        @Option(
                names = "--group",
                paramLabel = "NAME",
                defaultValue = NodeSettings.GROUP,
                description =
                        "Its group. Needed for your own application (default: ${DEFAULT-VALUE}).")
        private String group;

        /** Throws an {@link IllegalArgumentException} if the replica id is invalid. */
        GroupReplica toGroupReplica() {
            return new GroupReplica(group, ReplicaId.of(replica));
        }
    }

    @Command(
            name = "recover-group",
            description = {
                "Recovers a group that lost a majority of its disks, from the log of "
                        + "this stopped replica. The group gets a new id.",
                "Whatever other replicas committed beyond that log is lost permanently, though"
                    + " clients were told that it was done. Without --yes, the command changes no"
                    + " entry, prints what would be lost and how to continue, and ends with 1.",
                "For a group with partitions, run it on every node that has its disk. The dry runs"
                        + " write their findings to files, from which all nodes choose the same"
                        + " survivors."
            })
    public static final class RecoverGroup extends LocalCommand {
        private final Console console;
        private final LoadedSettings settings;

        @Mixin private ReplicaOptions replica;

        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                required = true,
                description = "Its data directory. The node must be stopped.")
        private Path dataDirectory;

        @Mixin private NodeCommand.DatabaseOptions database;

        @Option(
                names = "--quarantined",
                description =
                        "Also accept a quarantined replica. Only for when no healthy one is "
                                + "left.")
        private boolean quarantined;

        @Option(
                names = "--findings",
                paramLabel = "DIR",
                description =
                        "For a group with partitions: where the dry run writes this node's"
                                + " findings, and where you copy those of the others (default:"
                                + " GROUP-findings).")
        private Path findings;

        @Option(
                names = "--lost",
                paramLabel = "ID",
                split = ",",
                description = "For a group with partitions: the nodes whose disks are lost.")
        private List<String> lost = new ArrayList<>();

        @Option(names = "--yes", description = "Do it.")
        private boolean yes;

        @Option(names = "--json", description = "Print JSON.")
        private boolean json;

        RecoverGroup(Console console, LoadedSettings settings) {
            this.console = console;
            this.settings = settings;
        }

        @Override
        public Integer call() throws InterruptedException {
            Logging.useStandardError();
            GroupReplica chosen = validated(replica::toGroupReplica);
            Optional<Database> external = validated(database::database);
            try (StoppedNode node =
                    StoppedNode.open(chosen, dataDirectory, external, settings.file())) {
                return hasPartitions(node, chosen)
                        ? recoverAll(node, chosen)
                        : recover(node, chosen);
            } catch (InspectionFailure | StartupException e) {
                throw new CommandFailure(Exit.REJECTED, e.getMessage());
            } catch (CompletionException e) {
                throw unknownOutcome(e.getCause());
            } catch (ChunkFailure.Unavailable e) {
                throw unknownOutcome(e);
            }
        }

        /** A node that has started on an empty disk cannot tell, so its operator has to. */
        private boolean hasPartitions(StoppedNode node, GroupReplica chosen) {
            if (node.partitions() > 0) return true;
            boolean said = findings != null || !lost.isEmpty();
            boolean others = !node.groups().equals(List.of(chosen.group()));
            return node.state(chosen.group()).log().isEmpty() ? said || others : said && others;
        }

        private int recoverAll(StoppedNode node, GroupReplica table) {
            Path directory = findings == null ? Path.of(table.group() + "-findings") : findings;
            NodeFindings own = NodeFindings.of(node, table, console);
            if (!yes) {
                console.err().println("The findings of this node are in " + own.writeTo(directory));
            }
            List<String> gone = lost.stream().map(String::strip).toList();
            RecoveryPlan plan =
                    RecoveryPlan.of(own, NodeFindings.readAll(directory), gone, quarantined);
            RecoveryReport report = new RecoveryReport(plan);
            if (!json) report.lines().forEach(console.out()::println);
            if (yes) plan.carryOut(node, console);
            if (json) console.out().println(Json.text(report.json(yes)));
            else report.next(yes).forEach(console.out()::println);
            return yes ? Exit.OK : Exit.REJECTED;
        }

        private int recover(StoppedNode node, GroupReplica chosen) {
            node.requireData();
            ReplicaState state = node.state(chosen.group());
            rejectIfPresent(chosen, GroupRecovery.refusal(state, quarantined));
            rejectIfPresent(chosen, node.flaw(chosen.group()));
            Consequences text = new Consequences(state);
            if (!json) text.cost().forEach(console.out()::println);
            if (yes) node.foundAnew(chosen.group(), quarantined);
            if (json) console.out().println(Json.text(text.json(yes)));
            else text.next(yes).forEach(console.out()::println);
            return yes ? Exit.OK : Exit.REJECTED;
        }

        private void rejectIfPresent(GroupReplica chosen, Optional<String> reason) {
            if (reason.isEmpty()) return;
            throw new CommandFailure(
                    Exit.REJECTED,
                    "replica " + chosen.replica() + " cannot be chosen: " + reason.get());
        }
    }

    /** The output of {@code recover-group}: what is lost, what is kept, and what to do next. */
    static final class Consequences {
        private final ReplicaState state;

        /** {@code state} is that of the chosen replica before the recovery. */
        Consequences(ReplicaState state) {
            this.state = state;
        }

        List<String> cost() {
            EntryId last = state.log().lastId();
            List<String> lines = new ArrayList<>();
            lines.add(
                    ("Replica %s of group %s, epoch %s: its log ends with entry %s, and is known"
                                    + " here")
                            .formatted(
                                    state.replica(),
                                    state.founding().orElseThrow().group(),
                                    state.term(),
                                    last));
            lines.add("to be committed up to index %s.".formatted(state.commitIndex()));
            GroupRecovery.missingOrigin(state).ifPresent(origin -> lines.add(lacking(origin)));
            state.recovery().quarantine().ifPresent(damage -> lines.addAll(warning(damage)));
            lines.add("");
            lines.add("To recover the group from it means:");
            lines.add(
                    "- Whatever other replicas committed beyond %s is lost permanently."
                            .formatted(last));
            lines.add("  Clients were told that it was done.");
            lines.add(kept(last.index()));
            lines.add("- The group gets a new id, and rejects replicas with data of the old one:");
            lines.add("  all its other replicas must be empty.");
            lines.add(
                    "- Terms, epochs and fencing tokens continue above %s."
                            .formatted(GroupRecovery.term(state)));
            return lines;
        }

        private static List<String> warning(String damage) {
            return List.of(
                    "It is QUARANTINED: " + damage + ".",
                    "Whatever it lacks or has wrong, the new group will too. Choose it only",
                    "when no healthy replica is left, and keep a copy of its disk.");
        }

        private static String lacking(EntryId origin) {
            return "It LACKS entries that its own group began with, which went up to entry %s."
                    .formatted(origin);
        }

        private String kept(Index last) {
            if (last.equals(state.commitIndex())) return "- All of this log stays.";
            return "- All of this log stays. Entries above index %s may never have been committed."
                    .formatted(state.commitIndex());
        }

        /** The end of the log, the explanations, and whether the recovery was done, as JSON. */
        JsonNode json(boolean done) {
            ObjectNode json = Json.object();
            json.put("replica", state.replica().name()).put("done", done);
            EntryId last = state.log().lastId();
            json.putObject("last")
                    .put("epoch", last.epoch().value())
                    .put("index", last.index().value());
            json.put("commitIndex", state.commitIndex().value());
            cost().forEach(json.putArray("cost")::add);
            next(done).forEach(json.putArray("next")::add);
            return json;
        }

        List<String> next(boolean done) {
            return done ? done() : nextSteps();
        }

        private List<String> nextSteps() {
            return List.of(
                    "",
                    "Nothing is changed yet. To continue:",
                    "1. Make sure that the disks of a majority are lost for good, and that no node"
                            + " runs.",
                    "2. Choose the replica whose log ends highest, the epoch first: 'ringfence"
                            + " journal",
                    "   inspect' says last=EPOCH/INDEX. Choose one only.",
                    "3. Repeat this command with --yes.",
                    "4. On each other node that has its disk, run 'ringfence empty-replica --group "
                            + group()
                            + "'.",
                    "5. Start all nodes. The group begins once all of its voters are there.");
        }

        private List<String> done() {
            return List.of(
                    "",
                    "Replica %s is now the recovery source. On the other nodes with a disk, run"
                            .formatted(state.replica()),
                    "'ringfence empty-replica --group %s'. Then start all nodes: the"
                            .formatted(group()),
                    "group begins again once all of its voters are there.");
        }

        private String group() {
            return state.founding().orElseThrow().group().name();
        }
    }

    @Command(
            name = "restore",
            description = {
                "Bootstraps a new group from a backup, on a stopped node that has no data of that"
                        + " group.",
                "Then start all nodes, the others without data of the group (see empty-replica)."
                        + " Epochs, timestamps and fencing tokens continue above those of the old"
                        + " group, which must not run any more."
            })
    public static final class Restore extends LocalCommand {
        private static final String TRIAL_NEXT =
                "Restore the service's other groups with --trial too. Then start the service as %s"
                        + " on this data directory, and read from it.";

        private final Console console;
        private final LoadedSettings settings;

        @Parameters(
                paramLabel = "FILE",
                description =
                        "As backup saved it. For a group with partitions, the directory, which you"
                                + " restore on every node.")
        private Path file;

        @Option(
                names = "--voters",
                paramLabel = "ID",
                split = ",",
                description =
                        "For a group with partitions: all nodes of the new cluster, as in"
                                + " withVoters.")
        private List<String> voters = new ArrayList<>();

        @Option(
                names = "--partitions",
                paramLabel = "N",
                description =
                        "For a backup with --freeze: the new number of partitions, as in"
                            + " withPartitions (default: that of the backup). For one partition's"
                            + " file without its manifest: the number that the group had.")
        private Integer partitions;

        @Option(
                names = "--trial",
                description =
                        "Restore all partitions into one directory, to try the backup. Its node"
                                + " stays out of every cluster, uses the embedded database, and"
                                + " runs no outbox handler and no leader task.")
        private boolean trial;

        @Mixin private ReplicaOptions replica;

        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                required = true,
                description =
                        "Its data directory, which need not exist, and may hold other groups.")
        private Path dataDirectory;

        @Mixin private NodeCommand.DatabaseOptions database;

        Restore(Console console, LoadedSettings settings) {
            this.console = console;
            this.settings = settings;
        }

        @Override
        public Integer call() throws InterruptedException {
            Logging.useStandardError();
            GroupReplica chosen = validated(replica::toGroupReplica);
            if (trial && (isTyped("--voters") || isTyped("--jdbc-url"))) {
                throw usageError(
                        "a trial is one node with the embedded database: leave out --voters and"
                                + " --jdbc-url");
            }
            Optional<Database> external = trial ? Optional.empty() : validated(database::database);
            if (partitions != null && (partitions < 1 || partitions > Partition.COUNT_MAX)) {
                throw usageError("--partitions must be from 1 to " + Partition.COUNT_MAX);
            }
            try {
                String next =
                        Files.isDirectory(file)
                                ? restorePartitions(chosen, external)
                                : restoreFile(chosen, external);
                console.out().println(trial ? TRIAL_NEXT.formatted(chosen.replica()) : next);
                return Exit.OK;
            } catch (IOException | UncheckedIOException | StartupException e) {
                throw new CommandFailure(Exit.REJECTED, "not restored: " + e.getMessage());
            } catch (CompletionException | ChunkFailure.Unavailable e) {
                throw new CommandFailure(
                        Exit.UNKNOWN,
                        "it may be restored or not: run the command again: "
                                + Objects.requireNonNullElse(e.getCause(), e).getMessage());
            }
        }

        private StoppedNode open(
                GroupReplica id, Optional<Database> external, Consumer<StoppedNode> check)
                throws InterruptedException {
            if (trial) {
                DataDirectory.createTrial(dataDirectory, id.group(), id.replica());
            } else if (DataDirectory.isTrial(dataDirectory)) {
                throw new StartupException(
                        dataDirectory + " is a trial: add --trial, or name a new data directory");
            }
            return StoppedNode.extend(id, dataDirectory, external, settings.file(), check);
        }

        /** Returns the operator's next step. */
        private String restorePartitions(GroupReplica chosen, Optional<Database> external)
                throws IOException, InterruptedException {
            BackupSet set = BackupSet.read(file, console.fileProgress("checked"));
            List<String> nodes = trial ? List.of(chosen.replica().name()) : validated(this::nodes);
            if (!nodes.contains(chosen.replica().name())) {
                throw usageError(
                        "name all nodes of the new cluster with --voters, also "
                                + chosen.replica());
            }
            if (isTyped("--group") && !chosen.group().equals(set.group())) {
                throw new StartupException(
                        "it is a backup of the group "
                                + set.group()
                                + ", not of "
                                + chosen.group());
            }
            GroupReplica table = new GroupReplica(set.group(), chosen.replica());
            int count = partitions == null ? set.digests().size() : partitions;
            PartitionsRestore restore =
                    new PartitionsRestore(console, set, table, nodes, count, FrozenBackup.of(set));
            try (StoppedNode node =
                    open(table, external, opened -> restore.requireRoom(opened, dataDirectory))) {
                restore.into(node, dataDirectory);
            }
            return ("Restore that backup on each of %s, and any other group of these nodes into the"
                            + " same directories. Then start the nodes with %s. They copy"
                            + " the other replicas from one another.")
                    .formatted(String.join(", ", nodes), BackupSet.partitions(count));
        }

        private List<String> nodes() {
            return voters.stream().map(id -> ReplicaId.of(id.strip()).name()).distinct().toList();
        }

        /** Returns the operator's next step. */
        private String restoreFile(GroupReplica chosen, Optional<Database> external)
                throws IOException, InterruptedException {
            try (DataInputStream in =
                    new DataInputStream(new BufferedInputStream(Input.file(file)))) {
                BackupHeader header = BackupHeader.read(in);
                Optional<PartitionFile> partition = partitionFile(header, chosen, external);
                boolean[] isPartition = {false};
                Consumer<StoppedNode> check =
                        node -> {
                            isPartition[0] =
                                    partition
                                            .filter(
                                                    one ->
                                                            one.fits(
                                                                    node,
                                                                    Optional.ofNullable(
                                                                            partitions)))
                                            .isPresent();
                            node.makeRoom(header);
                        };
                try (StoppedNode node = open(chosen, external, check)) {
                    if (!isPartition[0]) {
                        new RestoredGroups(dataDirectory).restoring(header.group());
                    }
                    write(node, header, in);
                }
                console.out()
                        .printf(
                                "%s has the state of the group %s at entry %s.%n",
                                chosen.replica(), header.group(), header.snapshot().at());
                return isPartition[0]
                        ? "Repeat the dry run of 'ringfence recover-group' on this node now."
                        : "Start all nodes now. The others must have no data of that group: see"
                                + " 'ringfence empty-replica'.";
            }
        }

        /** Throws for a file that cannot be restored, before the data directory is created. */
        private Optional<PartitionFile> partitionFile(
                BackupHeader header, GroupReplica chosen, Optional<Database> external)
                throws IOException {
            Optional<PartitionFile> partition = PartitionFile.of(file, header);
            if (partitions != null && partition.isEmpty()) {
                throw usageError(
                        "--partitions needs the directory that ringfence backup --freeze has saved,"
                                + " and "
                                + file
                                + " is not a directory");
            }
            boolean certain =
                    partitions != null || partition.flatMap(PartitionFile::listed).isPresent();
            if (certain
                    && !DataDirectory.isShared(dataDirectory, header.group(), external.isEmpty())) {
                throw partition.orElseThrow().withoutTable();
            }
            if (!header.group().equals(chosen.group())) {
                throw new StartupException(
                        "it is a backup of the group %s, not of %s: name the group with --group"
                                .formatted(header.group(), chosen.group()));
            }
            return partition;
        }

        private void write(StoppedNode node, BackupHeader header, DataInputStream in)
                throws IOException {
            FileProgress progress = console.fileProgress("restored");
            node.restore(header, in, progress.add(header.group(), header.snapshot().bytes()));
        }
    }
}
