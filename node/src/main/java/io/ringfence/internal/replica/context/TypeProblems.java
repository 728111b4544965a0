package io.ringfence.internal.replica.context;

import com.typesafe.config.Config;
import io.ringfence.Group;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.TypeCheck;
import io.ringfence.internal.replica.config.Rosters;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a new group from starting with types whose values cannot be stored. A group that has data
 * starts in any case.
 *
 * <p>In a group of several replicas, an empty replica cannot tell at startup whether the group is
 * new or its disk was wiped. It starts, and fails when a leader asks it to bootstrap the group.
 */
public final class TypeProblems {
    private static final Logger LOG = LoggerFactory.getLogger(TypeProblems.class);

    private TypeProblems() {}

    private static List<String> of(StateMachine<?, ?, ?> machine) {
        try {
            return TypeCheck.problems(machine);
        } catch (Exception | Error e) {
            // The check calls the user's codecs, and must not stop a group that has data.
            return List.of("a codec of the state machine throws " + e + ": correct that codec");
        }
    }

    public static void log(Group<?, ?, ?> group) {
        for (String problem : of(Groups.machine(group))) {
            LOG.error("the group {} has values that cannot be stored: {}", group.name(), problem);
        }
        List<String> unchecked = MachineFormats.types(Groups.machine(group)).withoutShape();
        if (unchecked.isEmpty()) return;
        LOG.warn(
                "the group {} has types without a shape: {}. A release that changes their JSON is"
                    + " not refused, and may misread stored data: keep their JSON, or see \"Types"
                    + " without a shape\" in docs/use/releases.md",
                group.name(),
                String.join(", ", unchecked));
    }

    /** Why a new group cannot start with this state machine; empty if it can. */
    public static Optional<String> rejectionReason(String group, StateMachine<?, ?, ?> machine) {
        List<String> problems = of(machine);
        if (problems.isEmpty()) return Optional.empty();
        return Optional.of(
                "the new group %s does not start, because it has values that cannot be stored: %s"
                        .formatted(group, String.join("; ", problems)));
    }

    /**
     * Rejects a group that is certainly new, because its only replica is empty. If another of these
     * groups has data, the node starts, and the new group fails alone.
     *
     * @param groups that start together, or not at all
     * @param stored reads this node's replica of the group with that name; called only if a group
     *     has a problem
     * @throws IllegalArgumentException with all problems of that group
     */
    public static void rejectNew(
            List<? extends Group<?, ?, ?>> groups,
            Config config,
            Function<String, ReplicaState> stored) {
        if (Rosters.mayHavePeers(config)) return;
        Optional<String> reason =
                groups.stream()
                        .filter(group -> group.voters().size() == 1)
                        .flatMap(
                                group ->
                                        rejectionReason(group.name(), Groups.machine(group))
                                                .stream())
                        .findFirst();
        if (reason.isPresent() && groups.stream().allMatch(g -> isEmpty(g.name(), stored))) {
            throw new IllegalArgumentException(reason.get());
        }
    }

    private static boolean isEmpty(String group, Function<String, ReplicaState> stored) {
        try {
            return stored.apply(group).log().isEmpty();
        } catch (CompletionException e) {
            LOG.warn(
                    "the journal is not readable yet, so it is unknown whether the group {} is new:"
                            + " {}",
                    group,
                    e.getCause().toString());
            return false;
        }
    }
}
