package io.ringfence.persistence.internal.snapshot;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Unwraps the failures of completion stages. */
public final class Futures {
    private Futures() {}

    /** Mirrors {@code other}, but fails with the unwrapped cause. */
    static <T> CompletableFuture<T> unwrapped(CompletableFuture<T> other) {
        CompletableFuture<T> plain = new CompletableFuture<>();
        other.whenComplete(
                (result, failure) -> {
                    if (failure == null) plain.complete(result);
                    else plain.completeExceptionally(cause(failure));
                });
        return plain;
    }

    public static Throwable cause(Throwable failure) {
        boolean wrapped = failure instanceof CompletionException && failure.getCause() != null;
        return wrapped ? cause(failure.getCause()) : failure;
    }
}
