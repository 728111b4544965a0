package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** The client of a measured system. Thread-safe. A future fails if its request fails. */
public interface Client extends AutoCloseable {
    /** Completes when the system reports that the value is durable on a majority. */
    CompletableFuture<?> put(String key, byte[] value);

    /** Completes when a linearizable read has returned a value. */
    CompletableFuture<?> get(String key);

    /** Writes a key for the first time, for systems where creating differs from updating. */
    default CompletableFuture<?> create(String key, byte[] value) {
        return put(key, value);
    }

    @Override
    void close() throws IOException;
}
