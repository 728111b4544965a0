package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.client.Watches;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A request has an outcome whatever the codec throws on the client's side. */
class ClientCodecFailuresTest {
    private static final String THROWN =
            "io.ringfence.internal.replica.core.MachineFailuresTest#all";
    private static final ActorTestKit KIT =
            ActorTestKit.create(ConfigFactory.parseString("akka.actor.provider = local"));

    private final Faults faults = new Faults();
    private final Requester<String, Long> requester =
            new Requester<>(
                    new Callbacks("test"),
                    faults.commands().codec(),
                    100,
                    KIT.system(),
                    request ->
                            request.outcome()
                                    .accept(new Outcome.Done<>(Payload.utf8("5"), EntryId.ZERO)));

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private CompletionStage<Outcome<Long>> submit() {
        return requester.submit("5", TestNode.TIMEOUT);
    }

    private static Rejection rejection(CompletionStage<? extends Outcome<?>> outcome) {
        return ((Outcome.Rejected<?>) outcome.toCompletableFuture().join()).rejection();
    }

    @ParameterizedTest
    @MethodSource(THROWN)
    void aCommandThatCannotBeEncodedIsABadRequest(Throwable thrown) {
        faults.throwIn("encodeCommand", thrown);
        assertThat(rejection(submit())).isInstanceOf(Rejection.BadRequest.class);
        assertThat(rejection(new Watches<>(requester).changes("5", Index.ZERO, TestNode.TIMEOUT)))
                .isInstanceOf(Rejection.BadRequest.class);
    }

    @ParameterizedTest
    @MethodSource(THROWN)
    void aReplyThatCannotBeDecodedIsUnknown(Throwable thrown) {
        faults.throwIn("decodeReply", thrown);
        assertThat(submit().toCompletableFuture().join()).isInstanceOf(Outcome.Unknown.class);
    }
}
