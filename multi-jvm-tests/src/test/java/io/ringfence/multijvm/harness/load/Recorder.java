package io.ringfence.multijvm.harness.load;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.History;
import io.ringfence.multijvm.harness.history.Operation;
import io.ringfence.multijvm.harness.history.Result;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Records requests and responses with their times. Thread-safe. */
public final class Recorder {
    private final long originNanos = System.nanoTime();
    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
    private final AtomicInteger answered = new AtomicInteger();
    private final AtomicInteger rejected = new AtomicInteger();

    /** Runs the request, and records its outcome. */
    public Answer<Result> keep(
            String client, String key, Call call, Supplier<Answer<Result>> request) {
        long invoked = now();
        Answer<Result> answer = request.get();
        if (answer instanceof Answer.Done<Result> done) {
            operations.add(new Operation(client, key, call, done.value(), invoked, now()));
            answered.incrementAndGet();
        } else if (answer instanceof Answer.Unknown<Result> unknown) {
            operations.add(Operation.open(client, key, call, unknown.reason(), invoked));
        } else {
            rejected.incrementAndGet();
        }
        return answer;
    }

    private long now() {
        return System.nanoTime() - originNanos;
    }

    /** How many requests have a response. */
    public int answered() {
        return answered.get();
    }

    /** How many requests were rejected. They are not part of the history. */
    int rejected() {
        return rejected.get();
    }

    public History history() {
        return new History(List.copyOf(operations));
    }
}
