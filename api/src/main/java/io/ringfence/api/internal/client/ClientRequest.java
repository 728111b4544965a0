package io.ringfence.api.internal.client;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A request of a client in this JVM.
 *
 * @param within the timeout
 * @param outcome called once, on any thread; must not block
 */
public record ClientRequest(
        Operation operation, Duration within, Consumer<Outcome<Payload>> outcome) {}
