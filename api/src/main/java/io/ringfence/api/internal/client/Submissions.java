package io.ringfence.api.internal.client;

import io.ringfence.api.Outcome;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Metadata;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Surrounds each command that an application submits, on the application's thread. */
public interface Submissions {
    Submissions UNOBSERVED =
            new Submissions() {
                @Override
                public <R> CompletionStage<Outcome<R>> observe(
                        Object command,
                        Metadata metadata,
                        Function<Metadata, CompletionStage<Outcome<R>>> send) {
                    return send.apply(metadata);
                }
            };

    /** Calls {@code send} once, and may add to the metadata. */
    <R> CompletionStage<Outcome<R>> observe(
            Object command,
            Metadata metadata,
            Function<Metadata, CompletionStage<Outcome<R>>> send);

    /** Like {@link #observe}, but rejects invalid metadata, and the caller may cancel it. */
    default <R> CompletionStage<Outcome<R>> submit(
            Object command,
            Map<String, String> values,
            Function<Metadata, CompletionStage<Outcome<R>>> send) {
        Metadata metadata;
        try {
            metadata = Metadata.of(values);
        } catch (IllegalArgumentException e) {
            return Requester.rejected(new Rejection.BadRequest(e.getMessage()));
        }
        return Callbacks.detached(observe(command, metadata, send));
    }
}
