package io.ringfence.internal.node.runtime;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import io.ringfence.Group;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.internal.node.partition.RestoreMark;
import io.ringfence.internal.node.partition.RestoredGroups;
import io.ringfence.internal.node.validation.NodeAddress;
import io.ringfence.internal.replica.config.Rosters;
import io.ringfence.internal.replica.context.GroupCreation;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ReplicaRows;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.Consent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which of its groups a starting node may create without an operator (ADR 0087). */
public final class EmptyGroups {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final ActorSystem<?> system;
    private final Config settings;
    private final ReplicaId here;
    private final List<Group<?, ?, ?>> groups;
    private final Path directory;
    private final Set<String> restored;

    private EmptyGroups(ActorSystem<?> system, List<Group<?, ?, ?>> groups, Path directory) {
        this.system = system;
        this.settings = system.settings().config();
        this.here = ReplicaId.of(settings.getString("ringfence.replica"));
        this.groups = groups;
        this.directory = directory;
        RestoredGroups file = new RestoredGroups(directory);
        file.starting(groups.stream().map(Group::name).toList());
        this.restored = file.names();
    }

    /** Called before the groups start on that actor system. Blocks. */
    public static void decide(ActorSystem<?> system, List<Group<?, ?, ?>> groups, Path directory) {
        new EmptyGroups(system, groups, directory).decideWhenReadable();
    }

    private void decideWhenReadable() {
        if (system.getWhenTerminated().toCompletableFuture().isDone()) return;
        try {
            Set<String> stored = new ReplicaRows(Journal.database(settings)).groupsOf(here);
            groups.forEach(group -> decide(group, stored));
        } catch (ChunkFailure.Unavailable e) {
            Consent unknown =
                    Consent.objection(here + " cannot read its journal: " + e.getMessage());
            groups.forEach(group -> GroupCreation.of(system, group.name()).unasked(unknown));
            Callbacks.after(RETRY_INTERVAL).thenRun(this::decideWhenReadable);
        }
    }

    private void decide(Group<?, ?, ?> group, Set<String> stored) {
        String name = group.name();
        GroupCreation creation = GroupCreation.of(system, name);
        if (Rosters.of(group, here, settings).isJoining()) {
            creation.unasked(Consent.TACIT);
            return;
        }
        // Restored partitions need a new placement table, which then checks every node's backup.
        if (RestoreMark.read(directory, name).isPresent()) {
            creation.unasked(Consent.REQUESTED);
            return;
        }
        creation.onCreated(
                () -> LOG.info("{} creates the new group {} in {}", here, name, directory));
        if (restored.contains(name)) creation.markLeftOutOfRestore();
        Optional<String> objection = objection(name, stored);
        creation.unasked(objection.map(Consent::objection).orElse(Consent.TACIT));
        if (stored.contains(name)) return;
        String rebuilt = "If the other voters have that data, they rebuild this replica. ";
        objection.ifPresent(
                why ->
                        LOG.warn(
                                "{}, and does not create that group by itself. {}{}",
                                why,
                                group.voters().size() > 1 ? rebuilt : "",
                                Consent.REMEDY));
    }

    private Optional<String> objection(String group, Set<String> stored) {
        String place = directory + (Journal.isEmbedded(settings) ? "" : " and its database");
        String missing = "has no data of the group %s in %s".formatted(group, place);
        if (restored.contains(group)) {
            return Optional.of("%s was restored from a backup, but %s".formatted(here, missing));
        }
        // An objection counts only while the log is empty. These rows are then a remainder.
        if (stored.contains(group)) return Optional.of(here + " " + missing);
        SortedSet<String> unnamed = new TreeSet<>(stored);
        for (Group<?, ?, ?> each : groups) {
            unnamed.remove(each.name());
            IntStream.range(0, each.partitions())
                    .forEach(number -> unnamed.remove(Partition.name(each.name(), number)));
        }
        if (!unnamed.isEmpty()) {
            return Optional.of(
                    "%s %s, but has data of %s, which its setup does not name"
                            .formatted(here, missing, String.join(", ", unnamed)));
        }
        // The data of another group shows that the disk is there, and that a release adds this one.
        boolean unmounted = stored.isEmpty() && !NodeAddress.isLoopback(settings);
        return unmounted ? Optional.of(here + " " + missing) : Optional.empty();
    }
}
