package io.ringfence.http.internal.status;

import io.ringfence.ReplicaStatus;
import io.ringfence.VersionStatus;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.internal.node.partition.GroupRules;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The releases that the nodes of a group run, and the active one, as JSON. */
public final class ReleaseJson {
    private record Release(int version, String shape, int format) {
        JsonObject json() {
            String types = shape.isEmpty() ? "" : ", shape " + shape;
            return JsonObject.with("version", version)
                    .and("shape", id(shape))
                    .and("format", format)
                    .and("summary", "version " + version + types + ", data format " + format);
        }
    }

    private ReleaseJson() {}

    /** The release that is active in a replica's log. */
    public static JsonObject active(VersionStatus versions) {
        return new Release(versions.version(), versions.shape(), versions.format())
                .json()
                .and("rolledBack", versions.rolledBack());
    }

    /** The arguments are those of {@link GroupRules#of(List, List)}. */
    static JsonObject of(List<ReplicaStatus> nodes, List<ReplicaStatus> data) {
        GroupRules rules = GroupRules.of(nodes, data);
        return JsonObject.with("version", rules.version())
                .and("next", rules.next())
                .and("missing", rules.missing())
                .and("earlier", rules.earlier())
                .and("format", rules.format())
                .and("nextFormat", rules.nextFormat())
                .and("missingFormat", rules.missingFormat())
                .and("shape", id(rules.shape()))
                .and("nextShape", id(rules.nextShape()))
                .and("missingShape", rules.missingShape())
                .and("manual", rules.manual())
                .and("pending", rules.isPending())
                .and("waitingFor", rules.waitingFor())
                .and("releases", releases(rules, nodes, data))
                .and("summary", rules.summary());
    }

    /** The active release comes first, even if no node runs it. */
    private static List<JsonObject> releases(
            GroupRules rules, List<ReplicaStatus> nodes, List<ReplicaStatus> data) {
        Release active = new Release(rules.version(), rules.shape(), rules.format());
        Map<Release, List<String>> running = new LinkedHashMap<>();
        running.put(active, new ArrayList<>());
        for (ReplicaStatus node : nodes) {
            if (!node.reachable() || node.versions().isEmpty()) continue;
            running.computeIfAbsent(release(node, data), any -> new ArrayList<>())
                    .add(node.replica());
        }
        List<JsonObject> json = new ArrayList<>();
        running.forEach(
                (release, on) ->
                        json.add(
                                release.json()
                                        .and("active", release.equals(active))
                                        .and("nodes", on)));
        return json;
    }

    private static Release release(ReplicaStatus node, List<ReplicaStatus> data) {
        VersionStatus own = node.versions().orElseThrow();
        int version =
                data.stream()
                        .filter(each -> each.reachable() && each.replica().equals(node.replica()))
                        .flatMap(each -> each.versions().stream())
                        .mapToInt(VersionStatus::known)
                        .reduce(own.known(), Math::max);
        return new Release(version, own.knownShape(), own.knownFormat());
    }

    static JsonObject of(VersionStatus versions) {
        return JsonObject.with("known", versions.known())
                .and("version", versions.version())
                .and("oldest", versions.oldest())
                .and("halted", versions.halted())
                .and("knownFormat", versions.knownFormat())
                .and("format", versions.format())
                .and("knownShape", id(versions.knownShape()))
                .and("shape", id(versions.shape()))
                .and("manual", versions.manual())
                .and("rolledBack", versions.rolledBack())
                .and("laterNames", versions.laterNames())
                .and("refusedEntities", versions.refusedEntities());
    }

    private static String id(String shape) {
        return shape.isEmpty() ? null : shape;
    }
}
