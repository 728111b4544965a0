package io.ringfence.http.internal.status;

import io.ringfence.ClockStatus;
import io.ringfence.EffectsStatus;
import io.ringfence.Failover;
import io.ringfence.HeapStatus;
import io.ringfence.ProcessStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.SnapshotFailure;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.server.ServingLog;
import io.ringfence.internal.replica.config.FailoverBound;
import io.ringfence.internal.replica.context.ReplicaIdentity.Stranger;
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
        return of(replicas, serving, List.of());
    }

    /** Also names the nodes of other groups of this name. */
    static Map<String, Object> of(
            List<ReplicaStatus> replicas, ServingState serving, List<Stranger> strangers) {
        return JsonObject.with("group", replicas.stream().map(ReplicaStatus::group).findFirst())
                .and("health", of(GroupHealth.of(replicas, serving, strangers)))
                .and("strangers", strangers.stream().map(Stranger::sentence).toList())
                .and("members", GroupHealth.members(replicas).map(MembersJson::of))
                .and("rules", ReleaseJson.of(replicas, replicas))
                .and("clock", Troubles.clock(replicas).map(StatusJson::of))
                .and("replicas", replicas.stream().map(StatusJson::of).toList());
    }

    private static Map<String, Object> of(GroupHealth health) {
        return JsonObject.with("state", health.state().text())
                .and("summary", health.summary())
                .and("missing", health.missing());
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
        JsonObject json =
                JsonObject.with("node", s.node())
                        .and("group", s.group())
                        .and("groupId", s.groupId())
                        .and("replica", s.replica())
                        .and("role", s.role())
                        .and("term", s.term())
                        .and("vote", s.vote())
                        .and("last", Json.entryId(s.last()))
                        .and("commitIndex", s.commitIndex())
                        .and("appliedIndex", s.appliedIndex())
                        .and("snapshot", Json.entryId(s.snapshot()))
                        .and("snapshotFailure", s.snapshotFailure().map(StatusJson::of))
                        .and("digest", s.digest().isEmpty() ? null : s.digest())
                        .and("retainedFrom", s.retainedFrom())
                        .and("resync", s.resync().map(StatusJson::of))
                        .and("quarantine", s.quarantine())
                        .and("serving", of(s.serving()))
                        .and("leader", s.leader())
                        .and("phase", s.phase())
                        .and("discarded", s.discarded())
                        .and("fenced", s.fenced())
                        .and("lastFailover", s.lastFailover().map(StatusJson::of))
                        .and("reachable", s.reachable())
                        .and("ageMillis", s.ageMillis())
                        .and("process", s.process().map(StatusJson::of))
                        .and("heap", s.heap().map(heap -> of(heap, s.replica())))
                        .and("rules", s.versions().map(ReleaseJson::of));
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
        return JsonObject.with("timeMillis", clock.timeMillis())
                .and("agreedMillis", clock.agreedMillis())
                .and("differenceMillis", clock.differenceMillis())
                .and("warnings", clock.warnings());
    }

    private static Map<String, Object> timers(EffectsStatus effects) {
        return JsonObject.with("count", effects.timers())
                .and("lateMillis", effects.timersLateMillis());
    }

    public static List<Map<String, Object>> outboxes(List<OutboxStatus> outboxes) {
        return outboxes.stream().map(StatusJson::of).toList();
    }

    private static Map<String, Object> of(OutboxStatus outbox) {
        JsonObject json =
                JsonObject.with("name", outbox.name())
                        .and("events", outbox.events())
                        .and("bytes", outbox.bytes())
                        .and("oldest", outbox.oldest().map(Json::entryId))
                        .and("oldestPosition", outbox.oldestPosition())
                        .and("ageMillis", outbox.ageMillis())
                        .and("deadLetters", outbox.deadLetters())
                        .and("handled", outbox.handled())
                        .and("failures", outbox.failures())
                        .and("lastError", outbox.lastError())
                        .and("stopped", outbox.stopped())
                        .and("callAgeMillis", outbox.call().map(OutboxStatus.Call::ageMillis))
                        .and("problem", outbox.problem());
        if (outbox.table().isEmpty()) return json;
        return json.and("table", new TableStatus(outbox.table().get(), List.of(outbox), 1).json());
    }

    static Map<String, Object> of(EffectsStatus.OverdueTask task) {
        return JsonObject.with("name", task.name()).and("ageMillis", task.ageMillis());
    }

    public static Map<String, Object> of(FailoverBound bound) {
        return JsonObject.with("endedMillis", bound.endedMillis())
                .and("silentMillis", bound.silentMillis());
    }

    private static Map<String, Object> of(SnapshotFailure failure) {
        return JsonObject.with("at", Json.entryId(failure.at())).and("reason", failure.reason());
    }

    private static Map<String, Object> of(Resync resync) {
        return JsonObject.with("snapshot", Json.entryId(resync.snapshot()))
                .and("source", resync.source().name())
                .and("storedBytes", resync.storedBytes())
                .and("bytes", resync.bytes());
    }

    static Map<String, Object> of(Failover failover) {
        JsonObject json = JsonObject.with("lost", failover.lost()).and("epoch", failover.epoch());
        Map<String, Object> millis = new LinkedHashMap<>();
        failover.millis()
                .forEach((phase, at) -> millis.put(phase.name().toLowerCase(Locale.ROOT), at));
        json.put("millis", millis);
        json.put("servedAtMillis", failover.servedAtMillis());
        return json;
    }

    private static Map<String, Object> of(ProcessStatus process) {
        return JsonObject.with("version", process.version())
                .and("uptimeMillis", process.uptimeMillis())
                .and("heapBytes", process.heapBytes())
                .and("heapMaxBytes", process.heapMaxBytes())
                .and("diskFreeBytes", process.diskFreeBytes())
                .and("diskBytes", process.diskBytes())
                .and("diskLevel", process.diskLevel())
                .and("page", process.page());
    }

    private static Map<String, Object> of(HeapStatus heap, String replica) {
        return JsonObject.with("level", heap.level())
                .and("full", heap.isFull())
                .and("liveBytes", heap.liveBytes())
                .and("maxBytes", heap.maxBytes())
                .and("fullBytes", heap.fullBytes())
                .and("warning", heap.warning(replica));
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
        return JsonObject.with("state", state).and("epoch", epoch).and("reason", reason);
    }
}
