package io.ringfence.app.internal.recovery;

import io.ringfence.app.internal.node.LocalCommand;
import io.ringfence.app.internal.node.Logging;
import io.ringfence.app.internal.node.NodeCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.LoadedSettings;
import io.ringfence.internal.node.partition.RestoreMark;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.inspection.InspectionFailure;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Deletes one replica of a stopped node. */
@Command(
        name = "empty-replica",
        description = {
            "Deletes the log and the snapshots of one replica on a stopped node. The node's other"
                    + " replicas stay.",
            "A group that still has a majority rebuilds the replica when the node starts. Without"
                + " --yes, the command changes no entry, prints what it would delete, and ends with"
                + " 1."
        })
public final class EmptyReplicaCommand extends LocalCommand {
    private static final String CONTINUE =
            "Nothing is changed yet. To continue, repeat this command with --yes.";

    private final Console console;
    private final LoadedSettings settings;

    @Mixin private RecoveryCommands.ReplicaOptions replica;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            required = true,
            description = "Its data directory. The node must be stopped.")
    private Path dataDirectory;

    @Mixin private NodeCommand.DatabaseOptions database;

    @Option(
            names = "--all-partitions",
            description =
                    "For a group with partitions: delete all that the node has of it, as before a"
                            + " restore into the same database.")
    private boolean allPartitions;

    @Option(names = "--yes", description = "Do it.")
    private boolean yes;

    EmptyReplicaCommand(Console console, LoadedSettings settings) {
        this.console = console;
        this.settings = settings;
    }

    @Override
    public Integer call() throws InterruptedException {
        Logging.useStandardError();
        GroupReplica id = validated(replica::toGroupReplica);
        Optional<Database> external = validated(database::database);
        try (StoppedNode node = StoppedNode.open(id, dataDirectory, external, settings.file())) {
            if (allPartitions) return emptyAll(node, id);
            node.requireData();
            if (!yes) return preview(node, id);
            node.empty(id.group());
            console.out()
                    .printf(
                            "Replica %s of group %s is empty. Nothing else was changed.%n",
                            id.replica(), id.group());
            return Exit.OK;
        } catch (InspectionFailure | StartupException e) {
            throw new CommandFailure(Exit.REJECTED, e.getMessage());
        } catch (ChunkFailure.Unavailable e) {
            throw RecoveryCommands.unknownOutcome(e);
        }
    }

    /** The table goes last, so that no partition is bootstrapped empty after an interruption. */
    private int emptyAll(StoppedNode node, GroupReplica id) {
        List<String> names = node.stored(id.group()).names();
        String all = String.join(", ", names);
        if (!yes) {
            console.out()
                    .printf(
                            "%s has replicas of %s.%nEntries that are in no backup and on no other"
                                    + " node would be lost permanently.%n%s%n",
                            id.replica(), all, CONTINUE);
            return Exit.REJECTED;
        }
        RestoreMark.delete(dataDirectory, id.group());
        names.forEach(node::empty);
        console.out()
                .printf(
                        "The replicas of %s on %s are empty. Nothing else was changed.%n",
                        all, id.replica());
        return Exit.OK;
    }

    private int preview(StoppedNode node, GroupReplica id) {
        console.out()
                .printf(
                        "Replica %s of group %s: %s.%n",
                        id.replica(), id.group(), contents(node, id));
        console.out()
                .println(
                        "Entries that no other replica has would be lost permanently. Empty it only"
                                + " while the");
        console.out()
                .println(
                        "group serves without it, or after you have recovered the group from"
                                + " another replica.");
        console.out().println(CONTINUE);
        return Exit.REJECTED;
    }

    /** Damage is a reason to empty a replica, so it must not stop the command. */
    private static String contents(StoppedNode node, GroupReplica id) {
        try {
            return "its log ends with entry " + node.state(id.group()).log().lastId();
        } catch (StartupException e) {
            return e.getMessage();
        }
    }
}
