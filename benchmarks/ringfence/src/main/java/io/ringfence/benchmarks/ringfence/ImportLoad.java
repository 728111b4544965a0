package io.ringfence.benchmarks.ringfence;

import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.ringfence.ReplicaHost;
import io.ringfence.entity.ImportProgress;
import io.ringfence.entity.ImportedEntity;

/** The import from Java. It is apart from {@link EntityLoad}, which also runs on a baseline. */
final class ImportLoad {
    private ImportLoad() {}

    /** Imports that many values, and returns how long that took. */
    static long millis(ReplicaHost<?, ?> host, int keys, long sequence) {
        long startNanos = System.nanoTime();
        ImportProgress totals =
                Source.range(0, keys - 1)
                        .map(
                                key ->
                                        ImportedEntity.of(
                                                "k" + key, new Value.State(EntityLoad.nextValue())))
                        .map(entity -> entity.withSequence(sequence))
                        .via(host.entities(Value.class).importFlow())
                        .runWith(Sink.last(), host.system())
                        .toCompletableFuture()
                        .join();
        if (totals.imported() + totals.unchanged() != keys) {
            throw new IllegalStateException(totals + " of " + keys);
        }
        return (System.nanoTime() - startNanos) / 1_000_000;
    }
}
