package io.ringfence.internal.replica.delivery;

import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.outbox.internal.PositionedTarget.Placed;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Converts between the bytes of one outbox and the values of its handler. Thread-safe. */
record HandlerCodec<E, C>(GroupContext shared, EventSourcedMachine<?, C, E, ?> machine) {
    E decode(OutboxEvent event) {
        return machine.events().decode(event.event().toByteArray());
    }

    /** A retried dead letter keeps its key, and so does a kept event in another partition. */
    Published<E> published(OutboxEvent event) {
        OutboxEvent e = event.first();
        Instant time = Instant.ofEpochMilli(e.stampMillis());
        return new Published<>(
                e.id().entry(),
                e.id().position(),
                time,
                decode(e),
                e.originText(),
                e.metadata().values());
    }

    Placed<Published<E>> placed(OutboxEvent event) {
        return new Placed<>(event.id(), event.stampMillis(), published(event));
    }

    /** Calls the handler, and encodes its command. */
    Optional<Payload> handle(Outbox.Each<E, C> target, OutboxEvent event) throws Exception {
        Optional<C> command =
                shared.traces()
                        .deliver(
                                target.name(),
                                List.of(event),
                                () -> target.handler().handle(published(event)));
        return Objects.requireNonNull(command, "the handler returned null").map(this::encode);
    }

    private Payload encode(C command) {
        Payload bytes = Payload.wrap(machine.codec().encodeCommand(command));
        int bytesMax = shared.settings().leader().commandBytesMax();
        if (bytes.size() <= bytesMax) return bytes;
        throw new IllegalArgumentException(new Rejection.TooLarge(bytes.size(), bytesMax).reason());
    }
}
