package io.ringfence.internal.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.internal.node.membership.Precedence.Activity;
import io.ringfence.internal.node.membership.Precedence.Decision;
import io.ringfence.internal.node.membership.Precedence.Replica;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The restore was at 5,000 ms. Of the two nodes in a row, the first joined first. */
class PrecedenceTest {
    private static final Map<String, String> IDENTITIES =
            Map.of("earlier", "0/a", "other", "0/b", "restored", "5000000/", "later", "5000000/c");

    @ParameterizedTest(name = "{0} meets {1}")
    @CsvSource({
        // A newcomer never stops a group that serves.
        "earlier SERVING,       restored STARTING, PROCEED, STOP",
        "earlier SERVING,       later STARTING,    PROCEED, STOP",
        "earlier SERVING,       later WAITING,     PROCEED, STOP",
        "earlier SERVING,       other STARTING,    PROCEED, STOP",
        "later SERVING,         earlier STARTING,  PROCEED, STOP",
        "earlier STARTING,      later SERVING,     STOP,    PROCEED",
        // The two could not reach each other at first.
        "earlier SERVING,       later SERVING,     PROCEED, STOP",
        "later SERVING,         earlier SERVING,   PROCEED, STOP",
        "other SERVING,         earlier SERVING,   PROCEED, STOP",
        // A frozen group gives way only to a later one.
        "earlier FROZEN 9000,   restored STARTING, PROCEED, PROCEED",
        "earlier FROZEN,        later STARTING,    WAIT,    PROCEED",
        "earlier FROZEN,        later SERVING,     STOP,    PROCEED",
        "later FROZEN,          earlier STARTING,  PROCEED, STOP",
        "earlier FROZEN,        other STARTING,    PROCEED, STOP",
        // Neither serves yet.
        "earlier STARTING,      later STARTING,    WAIT,    WAIT",
        "earlier WAITING,       later WAITING,     WAIT,    PROCEED",
        "earlier STARTING 5000, restored STARTING, PROCEED, PROCEED",
        "earlier STARTING 5001, restored STARTING, PROCEED, WAIT",
        "earlier STARTING,      other STARTING,    PROCEED, PROCEED"
    })
    void bothNodesComeToMatchingDecisions(
            String one, String other, Decision ofOne, Decision ofOther) {
        Replica first = replica(one, 1);
        Replica second = replica(other, 2);

        assertThat(Precedence.decide(first, List.of(first, second), second)).isEqualTo(ofOne);
        assertThat(Precedence.decide(second, List.of(first, second), first)).isEqualTo(ofOther);
    }

    @ParameterizedTest(name = "{0} beside {1} meets {2}")
    @CsvSource({
        // A rolling restart.
        "earlier STARTING,  earlier SERVING,  later STARTING,  PROCEED",
        "earlier STARTING,  earlier SERVING,  later SERVING,   PROCEED",
        "later STARTING,    later SERVING,    earlier SERVING, PROCEED",
        // The rival's node runs on with other groups.
        "earlier STARTING,  earlier STARTING, later STOPPED,   PROCEED",
        // Nodes of an earlier build.
        "restored STARTING, later STARTING,   earlier UNKNOWN, STOP",
        "later STARTING,    later STARTING,   earlier UNKNOWN, STOP",
        "later STARTING,    later UNKNOWN,    earlier UNKNOWN, PROCEED",
        "earlier SERVING,   earlier UNKNOWN,  later UNKNOWN,   PROCEED",
        "earlier STARTING,  earlier UNKNOWN,  later STARTING,  WAIT",
        "earlier STARTING,  earlier STARTING, restored UNKNOWN, PROCEED"
    })
    void aReplicaSharesThePlaceOfItsGroup(
            String own, String ally, String rival, Decision decision) {
        List<Replica> all = List.of(replica(ally, 1), replica(rival, 2), replica(own, 3));

        assertThat(Precedence.decide(all.get(2), all, all.get(1))).isEqualTo(decision);
    }

    @Test
    void aNodeOfAnEarlierBuildLearnsAFinalIdentityOnlyOnceItsGroupServes() {
        assertThat(Stream.of("later STARTING", "later STOPPED", "later SERVING"))
                .map(own -> response(replica(own, 1), json()).at("/groups/g").asText())
                .containsExactly("5000000/", "5000000/", "5000000/c");
    }

    @Test
    void aResponseOfEitherBuildIsRead() {
        Replica own = replica("later WAITING 7", 1);
        ObjectNode response = response(own, ReplicaDescriptions.mark(json()));
        assertThat(ReplicaDescriptions.read(response, 1).groups()).containsEntry("g", own);

        response.retain("groups");
        assertThat(ReplicaDescriptions.read(response, 1).groups())
                .containsEntry("g", replica("later UNKNOWN", 1));
    }

    private static ObjectNode response(Replica own, ObjectNode request) {
        ObjectNode response = json();
        new ReplicaDescriptions(Map.of("g", own)).write(request, response);
        return response;
    }

    private static ObjectNode json() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Reads the identity, the activity, and optionally the time of the last entry. */
    private static Replica replica(String text, int joined) {
        String[] words = text.split(" ", -1);
        return new Replica(
                GroupIdentity.parse(IDENTITIES.get(words[0])),
                Activity.valueOf(words[1]),
                words.length > 2 ? Long.parseLong(words[2]) : 0,
                joined);
    }
}
