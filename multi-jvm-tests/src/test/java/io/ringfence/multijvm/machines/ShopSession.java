package io.ringfence.multijvm.machines;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;

/** A client of one node that numbers its commands itself, so that it can retry each. */
public record ShopSession(ShopCluster cluster, String replica, String id) {
    public static ShopSession open(ShopCluster cluster, String replica) {
        return new ShopSession(
                cluster, replica, cluster.ask(replica, "/session", "").done().asText());
    }

    public Answer<JsonNode> submit(long sequence, String command) {
        return cluster.submit(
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
