package io.ringfence.internal.replica.core;

import io.ringfence.api.internal.client.WaitingBytes;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.memory.MemoryBudget.Buffer;
import io.ringfence.internal.replica.message.ReplicaMessage.RunQuery;
import io.ringfence.internal.replica.state.ReadAhead;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The queries that a replica could answer if their state were loaded, in order. */
final class WaitingQueries {
    private final Queue<RunQuery> waiting = new ArrayDeque<>();
    private final Scans scans = new Scans();
    private final Consumer<RunQuery> answer;
    private final Runnable onLoaded;
    private long bytes;

    /** {@code onLoaded} has the replica call {@link #proceed}. */
    WaitingQueries(Consumer<RunQuery> answer, Runnable onLoaded) {
        this.answer = answer;
        this.onLoaded = onLoaded;
    }

    /** Answers at once if nothing has to be read. */
    void add(RunQuery query, Machine<?, ?, ?> machine) {
        boolean scan = Scans.isScan(query, machine);
        if (!scan && waiting.isEmpty() && tryAnswer(query, machine)) return;
        GroupContext shared = machine.shared();
        long taken = bytes + scans.bytes();
        if (taken >= shared.budget().bytes(Buffer.READS) || (scan && scans.isFull())) {
            long retryMillis = shared.settings().tick().toMillis();
            int count = waiting.size() + scans.waiting();
            LeaderReservations.respond(
                    query, WaitingBytes.overloaded("reads from disk", count, taken, retryMillis));
        } else if (scan) {
            scans.add(query, machine);
        } else {
            waiting.add(query);
            bytes += WaitingBytes.of(query.query());
        }
    }

    /** Answers the queries that are loaded, and reads ahead for the others. */
    void proceed(Machine<?, ?, ?> machine) {
        while (!waiting.isEmpty() && tryAnswer(waiting.peek(), machine)) {
            bytes -= WaitingBytes.of(waiting.remove().query());
        }
        ReadAhead<?> reads = machine.queries().reads();
        if (!reads.needsBatch(waiting.size())) return;
        Stream<Payload> queries = waiting.stream().map(RunQuery::query);
        reads.load(machine.state(), Stream.empty(), queries, onLoaded);
    }

    private boolean tryAnswer(RunQuery query, Machine<?, ?, ?> machine) {
        try {
            ReadAhead<?> reads = machine.queries().reads();
            if (!reads.isLoaded(machine.state(), query.query())) return false;
            answer.accept(query);
        } catch (StateUnavailable e) {
            LeaderReservations.respond(query, MachineQueries.unavailable(e));
        }
        return true;
    }

    /** Removes and returns all queries, when the state is reset. */
    List<RunQuery> release() {
        List<RunQuery> released = List.copyOf(waiting);
        waiting.clear();
        bytes = 0;
        return released;
    }
}
