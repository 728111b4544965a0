package io.ringfence.multijvm.machines;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;

/** A client of one node that numbers its commands itself, so that it can retry each. */
public record ShopSession(Shops shops, String replica, String id) {
    public static ShopSession open(Shops shops, String replica) {
        return new ShopSession(shops, replica, shops.ask(replica, "/session", "").done().asText());
    }

    public Answer<JsonNode> submit(long sequence, String command) {
        return shops.submit(
                replica,
                command,
                "Ringfence-Session",
                id,
                "Ringfence-Sequence",
                Long.toString(sequence),
                "Ringfence-Acknowledged",
                "1");
    }
}
