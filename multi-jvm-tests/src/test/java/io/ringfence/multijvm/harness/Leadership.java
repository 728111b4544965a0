package io.ringfence.multijvm.harness;

import com.fasterxml.jackson.databind.JsonNode;

/** Who leads, as the answer to an operator tells it. */
public record Leadership(String leader, long epoch) {
    static Leadership of(JsonNode json) {
        return new Leadership(
                json.required("leader").textValue(), json.required("epoch").longValue());
    }
}
