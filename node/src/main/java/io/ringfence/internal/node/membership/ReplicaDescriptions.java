package io.ringfence.internal.node.membership;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.internal.node.membership.Precedence.Activity;
import io.ringfence.internal.node.membership.Precedence.Replica;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a node tells the others about its replicas, by their group, and its form in JSON. */
record ReplicaDescriptions(Map<String, Replica> groups) {
    private static final String IDENTITIES = "groups";
    private static final String ACTIVITIES = "activities";
    private static final String LAST_ENTRIES = "lastEntries";

    /** Describes replicas that have read their journals. */
    static ReplicaDescriptions of(Collection<GroupContext> all, int joined) {
        Map<String, Replica> groups = new TreeMap<>();
        for (GroupContext each : all) {
            List<GroupContext> data =
                    each.identity().isTable() ? partitions(each, all) : List.of(each);
            long lastEntryMillis =
                    Stream.concat(Stream.of(each), data.stream())
                            .flatMap(replica -> replica.published().replica().stream())
                            .mapToLong(view -> view.state().log().stampMillis())
                            .max()
                            .orElse(0);
            GroupIdentity identity = each.identity().own().orElseThrow();
            groups.put(
                    each.group(),
                    new Replica(
                            identity, activity(each.identity(), data), lastEntryMillis, joined));
        }
        return new ReplicaDescriptions(groups);
    }

    private static List<GroupContext> partitions(GroupContext table, Collection<GroupContext> all) {
        return all.stream()
                .filter(
                        each ->
                                each.identity()
                                        .table()
                                        .filter(its -> its.group().equals(table.group()))
                                        .isPresent())
                .toList();
    }

    /** Only its partitions show whether a group with a placement table serves, or is frozen. */
    private static Activity activity(ReplicaIdentity identity, List<GroupContext> data) {
        ReplicaIdentity.Verdict verdict = identity.verdict();
        if (identity.isStopped() || verdict.whyStopped().isPresent()) return Activity.STOPPED;
        List<GroupContext> served =
                data.stream().filter(each -> each.identity().hasServed()).toList();
        if (served.isEmpty()) return verdict.waits() ? Activity.WAITING : Activity.STARTING;
        boolean frozen = served.stream().allMatch(each -> each.effects().pending().isFrozen());
        return frozen ? Activity.FROZEN : Activity.SERVING;
    }

    /** The part whose changes the other nodes have to learn. */
    List<Activity> activities() {
        return groups.values().stream().map(Replica::activity).toList();
    }

    /** Marks a request, to show that its sender decides by {@link Precedence}. */
    static ObjectNode mark(ObjectNode request) {
        return request.put(ACTIVITIES, true);
    }

    /**
     * A node of an earlier build stops at any later final identity. So it is told that the identity
     * is pending, until the group serves.
     */
    void write(JsonNode request, ObjectNode response) {
        ObjectNode identities = response.putObject(IDENTITIES);
        ObjectNode activities = response.putObject(ACTIVITIES);
        ObjectNode lastEntries = response.putObject(LAST_ENTRIES);
        groups.forEach(
                (group, replica) -> {
                    GroupIdentity identity = replica.identity();
                    boolean serves =
                            replica.activity() == Activity.SERVING
                                    || replica.activity() == Activity.FROZEN;
                    if (!serves && !request.has(ACTIVITIES)) {
                        identity = new GroupIdentity(identity.generation(), "");
                    }
                    identities.put(group, identity.toString());
                    activities.put(group, replica.activity().name());
                    lastEntries.put(group, replica.lastEntryMillis());
                });
    }

    static ReplicaDescriptions read(JsonNode response, int joined) {
        Map<String, Replica> groups = new TreeMap<>();
        for (Map.Entry<String, JsonNode> each : response.path(IDENTITIES).properties()) {
            String group = each.getKey();
            groups.put(
                    group,
                    new Replica(
                            GroupIdentity.parse(each.getValue().asText()),
                            Activity.valueOf(
                                    response.path(ACTIVITIES)
                                            .path(group)
                                            .asText(Activity.UNKNOWN.name())),
                            response.path(LAST_ENTRIES).path(group).asLong(),
                            joined));
        }
        return new ReplicaDescriptions(groups);
    }
}
