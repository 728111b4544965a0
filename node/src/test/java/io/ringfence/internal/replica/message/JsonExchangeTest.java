package io.ringfence.internal.replica.message;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Two actor systems with the smallest frames that a guest may have. */
class JsonExchangeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Config SETTINGS =
            ConfigFactory.parseString(
                    """
                    akka.actor.provider = remote
                    akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                    akka.remote.artery.advanced.maximum-frame-size = 96 KiB
                    """);
    private static final ActorTestKit HERE = ActorTestKit.create("here", SETTINGS);
    private static final ActorTestKit THERE = ActorTestKit.create("there", SETTINGS);

    @AfterAll
    static void stop() {
        HERE.shutdownTestKit();
        THERE.shutdownTestKit();
    }

    private static ArrayNode repeated(JsonNode request) {
        return JsonNodeFactory.instance.arrayNode().addAll(Collections.nCopies(20_000, request));
    }

    private static JsonExchange exchange(ActorTestKit node, String name) {
        return new JsonExchange(
                node.system(),
                name,
                request -> CompletableFuture.completedFuture(repeated(request)));
    }

    private static CompletionStage<JsonNode> send(
            JsonExchange from, JsonNode request, Duration within) {
        return from.send(THERE.system().address().toString(), request, within);
    }

    @Test
    void concurrentResponsesOfSeveralFramesArriveUnchanged() {
        exchange(THERE, "large");
        JsonExchange here = exchange(HERE, "large");
        List<JsonNode> requests =
                List.of(
                        new TextNode("é€😀\"x"),
                        JsonNodeFactory.instance
                                .arrayNode()
                                .add(new BigDecimal("1234567890123456789.10"))
                                .add(new BigDecimal("1E+3"))
                                .add(1e10)
                                .add(-0.0));

        List<CompletionStage<JsonNode>> responses =
                requests.stream().map(request -> send(here, request, TIMEOUT)).toList();

        assertThat(responses.stream().map(each -> each.toCompletableFuture().join().toString()))
                .containsExactlyElementsOf(
                        requests.stream().map(each -> repeated(each).toString()).toList());
    }

    @Test
    void aNodeWithoutTheActorTimesOut() {
        assertThat(send(exchange(HERE, "new"), new TextNode(""), Duration.ofMillis(100)))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void aRequestThatMayNotFitIntoAFrameIsNotSent() {
        assertThat(send(exchange(HERE, "long"), new TextNode("x".repeat(40_000)), TIMEOUT))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("the request exceeds");
    }
}
