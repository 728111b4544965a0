package io.ringfence.internal.node.calls;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.Outcome;
import io.ringfence.internal.node.calls.OperatorCall.Action;
import io.ringfence.internal.node.calls.OperatorCall.Response;
import io.ringfence.internal.node.calls.PartitionCalls.Call;
import io.ringfence.internal.replica.inspect.Listing.Kind;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.io.IOException;
import java.math.BigDecimal;
import org.junit.jupiter.api.Test;

/** The messages as released nodes write them. Releases run side by side, so none may change. */
class PartitionCallsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static JsonNode json(String text) throws IOException {
        return JSON.readTree(text.replace('\'', '"'));
    }

    private static JsonNode request(String operation, String parameters) throws IOException {
        return json(
                "{'partition':3,'operation':'%s','parameters':%s}"
                        .formatted(operation, parameters));
    }

    private static void assertRequest(Call<?> call, String operation, String parameters)
            throws IOException {
        JsonNode recorded = request(operation, parameters);
        assertThat(PartitionCalls.request(3, call)).hasToString(recorded.toString());
        assertThat(PartitionCalls.callOf(recorded)).contains(call);
        recorded.withObjectProperty("parameters").put("ofALaterRelease", 1);
        assertThat(PartitionCalls.callOf(recorded)).contains(call);
    }

    private static Outcome<EntryId> outcome(String node, String response) throws IOException {
        return OperatorCall.outcome(PartitionCalls.answer(3, node, json(response), Response.class));
    }

    private static void assertResponse(Outcome<EntryId> outcome, String recorded)
            throws IOException {
        assertThat(PartitionCalls.response(Response.of(outcome)))
                .hasToString(json(recorded).toString());
        assertThat(outcome("r1", recorded)).isEqualTo(outcome);
        assertThat(outcome("r1", recorded.replace("}}", ",'ofALaterRelease':1}}")))
                .isEqualTo(outcome);
    }

    @Test
    void operate() throws IOException {
        assertRequest(
                new OperatorCall(Action.RETRY, "mail", "3/12.0", 30_000),
                "operate",
                "{'action':'RETRY','outbox':'mail','event':'3/12.0','withinMillis':30000}");
        assertRequest(
                new OperatorCall(Action.NEW_EPOCH, "", null, 30_000),
                "operate",
                "{'action':'NEW_EPOCH','outbox':'','event':null,'withinMillis':30000}");
        assertThat(JSON.writeValueAsString(Action.values()))
                .isEqualTo(
                        json("['ACCEPT','RETRY','DROP','SKIP','NEW_EPOCH','STEP_DOWN']")
                                .toString());
    }

    @Test
    void feed() throws IOException {
        assertRequest(
                new FeedCall(FeedCall.Action.REWIND, "report", 17L, 30_000),
                "feed",
                "{'action':'REWIND','name':'report','timeMillis':17,'withinMillis':30000}");
    }

    @Test
    void freeze() throws IOException {
        assertRequest(new Freezing(true, 30_000), "freeze", "{'frozen':true,'withinMillis':30000}");
        assertRequest(new Freezing(false, 0), "freeze", "{'frozen':false,'withinMillis':0}");
    }

    @Test
    void theOutcomesOfOperateAndFreeze() throws IOException {
        assertResponse(
                new Outcome.Done<>(EntryId.of(2, 9), EntryId.of(2, 9)),
                "{'result':{'outcome':'done','epoch':2,'index':9}}");
        assertResponse(
                new Outcome.Rejected<>(new Rejection.BadRequest("why")),
                "{'result':{'outcome':'invalid','reason':'why'}}");
        assertResponse(
                new Outcome.Rejected<>(new Rejection.Failed("why")),
                "{'result':{'outcome':'failed','reason':'why'}}");
        assertResponse(
                new Outcome.Rejected<>(new Rejection.NotServing("why")),
                "{'result':{'outcome':'not-serving','reason':'why'}}");
        assertResponse(new Outcome.Unknown<>("why"), "{'result':{'reason':'why'}}");
    }

    @Test
    void aCallWithoutAResultIsRejectedOnlyIfNoNodeWasAsked() throws IOException {
        assertThat(outcome("r1", "{'whyNot':'why'}")).isEqualTo(new Outcome.Unknown<>("why"));
        assertThat(outcome("", "{'whyNot':'why'}"))
                .isEqualTo(new Outcome.Rejected<>(new Rejection.NotServing("why")));
    }

    @Test
    void transfer() throws IOException {
        assertRequest(
                new LeaderTransfers.Request("r1", 30_000),
                "transfer",
                "{'to':'r1','withinMillis':30000}");
        JsonNode recorded = json("{'result':2}");
        assertThat(PartitionCalls.response(2L)).hasToString(recorded.toString());
        assertThat(PartitionCalls.answer(3, "r1", recorded, Long.class).result()).contains(2L);
    }

    @Test
    void inspect() throws IOException {
        assertRequest(
                new PartitionsInspector.Request(
                        Kind.ENTITIES, "stock/", "stock/a", "z", 7, 4, null),
                "inspect",
                """
                {'kind':'ENTITIES','name':'stock/','start':'stock/a','search':'z','limit':7,
                 'partitions':4}
                """);
        assertRequest(
                new PartitionsInspector.Request(Kind.STATE, "/stock/tea", "", "", 7, 0, 0L),
                "inspect",
                """
                {'kind':'STATE','name':'/stock/tea','start':'','search':'','limit':7,
                 'partitions':0,'from':0}
                """);
    }

    @Test
    void aReleaseWithoutEntitiesSendsNoStart() throws IOException {
        String parameters = "{'kind':'TIMERS','name':'','search':'','limit':50,'partitions':4}";
        assertThat(PartitionCalls.callOf(request("inspect", parameters)))
                .contains(new PartitionsInspector.Request(Kind.TIMERS, "", null, "", 50, 4, null));
    }

    @Test
    void aPageKeepsTheNumbersOfUsersAsTheyAreWritten() {
        ObjectNode page = JSON.createObjectNode();
        page.putArray("items").add(new BigDecimal("10.50")).add(0.1f);
        JsonNode response = PartitionCalls.response(page);

        assertThat(response).hasToString("{\"result\":{\"items\":[10.50,0.1]}}");
        assertThat(
                        PartitionCalls.answer(3, "r1", response, ObjectNode.class)
                                .result()
                                .orElseThrow())
                .hasToString("{\"items\":[10.50,0.1]}");
    }

    @Test
    void anOperationOrAnOutcomeOfALaterReleaseIsUnknown() throws IOException {
        assertThat(PartitionCalls.callOf(request("split", "{}"))).isEmpty();
        assertThat(outcome("r1", "{'result':{'outcome':'queued'}}"))
                .isEqualTo(new Outcome.Unknown<>(""));
    }
}
