package io.ringfence.http.internal.status;

import io.ringfence.ClockStatus;
import io.ringfence.EffectsStatus;
import io.ringfence.Failover;
import io.ringfence.FailoverBound;
import io.ringfence.GroupRules;
import io.ringfence.HeapStatus;
import io.ringfence.ProcessStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.RulesStatus;
import io.ringfence.SnapshotFailure;
import io.ringfence.http.ServingLog;
import io.ringfence.http.internal.message.Json;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.Resync;
import io.ringfence.protocol.ServingState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Statuses as JSON. Scripts and dashboards depend on the field names. */
public final class StatusJson {
    private StatusJson() {}

    /**
     * @param serving the responding node's view of the leader
     */
    public static Map<String, Object> of(List<ReplicaStatus> replicas, ServingState serving) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("group", replicas.stream().map(ReplicaStatus::group).findFirst().orElse(null));
        json.put("health", of(GroupHealth.of(replicas, serving)));
        json.put("members", GroupHealth.members(replicas).map(MembersJson::of).orElse(null));
        json.put("rules", of(GroupRules.of(replicas)));
        json.put("clock", GroupHealth.clock(replicas).map(StatusJson::of).orElse(null));
        json.put("replicas", replicas.stream().map(StatusJson::of).toList());
        return json;
    }

    private static Map<String, Object> of(GroupHealth health) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("state", health.state().text());
        json.put("summary", health.summary());
        json.put("missing", health.missing());
        return json;
    }

    /** The serving states, each with how long ago it began. */
    public static List<Map<String, Object>> history(
            List<ServingLog.Change> changes, long nowNanos) {
        List<Map<String, Object>> json = new ArrayList<>();
        for (ServingLog.Change each : changes) {
            Map<String, Object> change = of(each.state());
            change.put("agoMillis", TimeUnit.NANOSECONDS.toMillis(nowNanos - each.atNanos()));
            json.add(change);
        }
        return json;
    }

    public static Map<String, Object> of(ReplicaStatus s) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("node", s.node());
        json.put("group", s.group());
        json.put("groupId", s.groupId().orElse(null));
        json.put("replica", s.replica());
        json.put("role", s.role());
        json.put("term", s.term());
        json.put("vote", s.vote().orElse(null));
        json.put("last", Json.entryId(s.last()));
        json.put("commitIndex", s.commitIndex());
        json.put("appliedIndex", s.appliedIndex());
        json.put("snapshot", Json.entryId(s.snapshot()));
        json.put("snapshotFailure", s.snapshotFailure().map(StatusJson::of).orElse(null));
        json.put("digest", s.digest().isEmpty() ? null : s.digest());
        json.put("retainedFrom", s.retainedFrom());
        json.put("resync", s.resync().map(StatusJson::of).orElse(null));
        json.put("quarantine", s.quarantine().orElse(null));
        json.put("serving", of(s.serving()));
        json.put("leader", s.leader().orElse(null));
        json.put("phase", s.phase().orElse(null));
        json.put("discarded", s.discarded());
        json.put("fenced", s.fenced());
        json.put("lastFailover", s.lastFailover().map(StatusJson::of).orElse(null));
        json.put("reachable", s.reachable());
        json.put("ageMillis", s.ageMillis());
        json.put("process", s.process().map(StatusJson::of).orElse(null));
        json.put("heap", s.heap().map(heap -> of(heap, s.replica())).orElse(null));
        json.put("rules", s.rules().map(StatusJson::of).orElse(null));
        s.clock().ifPresent(clock -> json.put("clock", of(clock)));
        s.effects()
                .ifPresent(
                        effects -> {
                            json.put("timers", timers(effects));
                            json.put("outboxes", outboxes(effects.outboxes()));
                            json.put(
                                    "overdueTasks",
                                    effects.overdueTasks().stream().map(StatusJson::of).toList());
                        });
        return json;
    }

    private static Map<String, Object> of(ClockStatus clock) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("timeMillis", clock.timeMillis());
        json.put("agreedMillis", clock.agreedMillis());
        json.put("differenceMillis", clock.differenceMillis());
        json.put("warnings", clock.warnings());
        return json;
    }

    private static Map<String, Object> timers(EffectsStatus effects) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("count", effects.timers());
        json.put("lateMillis", effects.timersLateMillis());
        return json;
    }

    public static List<Map<String, Object>> outboxes(List<OutboxStatus> outboxes) {
        return outboxes.stream().map(StatusJson::of).toList();
    }

    private static Map<String, Object> of(OutboxStatus outbox) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", outbox.name());
        json.put("events", outbox.events());
        json.put("bytes", outbox.bytes());
        json.put("oldest", outbox.oldest().map(Json::entryId).orElse(null));
        json.put("oldestPosition", outbox.oldestPosition().orElse(null));
        json.put("ageMillis", outbox.ageMillis());
        json.put("handled", outbox.handled());
        json.put("failures", outbox.failures());
        json.put("lastError", outbox.lastError().orElse(null));
        json.put("stopped", outbox.stopped().orElse(null));
        json.put("callAgeMillis", outbox.call().map(OutboxStatus.Call::ageMillis).orElse(null));
        json.put("problem", outbox.problem().orElse(null));
        return json;
    }

    private static Map<String, Object> of(EffectsStatus.OverdueTask task) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", task.name());
        json.put("ageMillis", task.ageMillis());
        return json;
    }

    public static Map<String, Object> of(FailoverBound bound) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("endedMillis", bound.endedMillis());
        json.put("silentMillis", bound.silentMillis());
        return json;
    }

    private static Map<String, Object> of(SnapshotFailure failure) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("at", Json.entryId(failure.at()));
        json.put("reason", failure.reason());
        return json;
    }

    private static Map<String, Object> of(Resync resync) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("snapshot", Json.entryId(resync.snapshot()));
        json.put("source", resync.source().name());
        json.put("storedBytes", resync.storedBytes());
        json.put("bytes", resync.bytes());
        return json;
    }

    private static Map<String, Object> of(Failover failover) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("lost", failover.lost());
        json.put("epoch", failover.epoch());
        Map<String, Object> millis = new LinkedHashMap<>();
        failover.millis()
                .forEach((phase, at) -> millis.put(phase.name().toLowerCase(Locale.ROOT), at));
        json.put("millis", millis);
        json.put("servedAtMillis", failover.servedAtMillis());
        return json;
    }

    private static Map<String, Object> of(ProcessStatus process) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("version", process.version());
        json.put("uptimeMillis", process.uptimeMillis());
        json.put("heapBytes", process.heapBytes());
        json.put("heapMaxBytes", process.heapMaxBytes());
        json.put("diskFreeBytes", process.diskFreeBytes());
        json.put("diskBytes", process.diskBytes());
        json.put("page", process.page().orElse(null));
        return json;
    }

    private static Map<String, Object> of(HeapStatus heap, String replica) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("level", heap.level());
        json.put("full", heap.isFull());
        json.put("liveBytes", heap.liveBytes());
        json.put("maxBytes", heap.maxBytes());
        json.put("fullBytes", heap.fullBytes());
        json.put("warning", heap.warning(replica).orElse(null));
        return json;
    }

    private static Map<String, Object> of(GroupRules rules) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("version", rules.version());
        json.put("next", rules.next());
        json.put("missing", rules.missing());
        json.put("earlier", rules.earlier());
        json.put("format", rules.format());
        json.put("nextFormat", rules.nextFormat());
        json.put("missingFormat", rules.missingFormat());
        json.put("summary", rules.summary().orElse(null));
        return json;
    }

    private static Map<String, Object> of(RulesStatus rules) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("known", rules.known());
        json.put("version", rules.version());
        json.put("oldest", rules.oldest());
        json.put("halted", rules.halted().orElse(null));
        json.put("knownFormat", rules.knownFormat());
        json.put("format", rules.format());
        return json;
    }

    private static Map<String, Object> of(ServingState serving) {
        if (serving instanceof ServingState.Serving s) {
            return serving("serving", s.epoch().value(), null);
        }
        if (serving instanceof ServingState.NotServing s) {
            return serving("not-serving", null, s.reason());
        }
        if (serving instanceof ServingState.Poisoned s) return serving("poisoned", null, s.cause());
        throw new AssertionError("no JSON for " + serving);
    }

    private static Map<String, Object> serving(String state, Long epoch, String reason) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("state", state);
        json.put("epoch", epoch);
        json.put("reason", reason);
        return json;
    }
}
