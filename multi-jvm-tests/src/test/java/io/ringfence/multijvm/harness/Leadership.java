package io.ringfence.multijvm.harness;

import com.fasterxml.jackson.databind.JsonNode;

/** The leader and its epoch, from the response to an operator request. */
public record Leadership(String leader, long epoch) {
    static Leadership of(JsonNode json) {
        return new Leadership(
                json.required("leader").textValue(), json.required("epoch").longValue());
    }
}
