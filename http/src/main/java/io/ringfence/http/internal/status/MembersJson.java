package io.ringfence.http.internal.status;

import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The members of a group as JSON. */
public final class MembersJson {
    private MembersJson() {}

    public static Map<String, Object> of(NamedMembers named) {
        Members members = named.members();
        JsonObject json =
                JsonObject.with("voters", names(members.voters().keySet()))
                        .and("before", names(members.before().keySet()));
        List<Map<String, Object>> learners = new ArrayList<>();
        members.learners().forEach((replica, aim) -> learners.add(learner(replica, aim)));
        json.put("learners", learners);
        json.putAll(Json.entryId(named.at()));
        return json;
    }

    private static List<String> names(Collection<ReplicaId> replicas) {
        return replicas.stream().map(ReplicaId::name).toList();
    }

    private static Map<String, Object> learner(ReplicaId replica, Members.Aim aim) {
        return JsonObject.with("replica", replica.name())
                .and("toVote", aim.votes())
                .and("inPlaceOf", aim.inPlaceOf().map(ReplicaId::name));
    }
}
