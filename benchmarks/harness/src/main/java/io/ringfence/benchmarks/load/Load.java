package io.ringfence.benchmarks.load;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One kind of request, with the number that is kept in flight.
 *
 * @param name the prefix of its results
 */
record Load(String name, Supplier<CompletableFuture<?>> request, int outstanding) {
    ClosedLoop start() {
        return ClosedLoop.start(request, outstanding);
    }
}
