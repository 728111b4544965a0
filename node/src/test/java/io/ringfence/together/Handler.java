package io.ringfence.together;

import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.together.Jobs.Command;
import io.ringfence.together.Jobs.Visited;
import io.ringfence.together.Scenario.Fault;
import io.ringfence.together.Scenario.Way;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The handler of one outbox of one replica. It takes a job to its next stop, and keeps its own
 * account of its calls and their results.
 */
final class Handler {
    private record Result(Optional<EntryId> epoch, int bytes) {}

    private final Way outbox;
    private final GroupContext replica;
    private final Jobs jobs;
    private final Faults faults;
    private final Map<EventId, Result> results = new ConcurrentHashMap<>();
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicInteger abandoned = new AtomicInteger();

    Handler(Way outbox, GroupContext replica, Jobs jobs, Faults faults) {
        this.outbox = outbox;
        this.replica = replica;
        this.jobs = jobs;
        this.faults = faults;
    }

    Outbox<Visited, Command> outbox(Scenario scenario) {
        if (outbox == Way.SERIAL) return Outbox.each(outbox.name(), this::handle);
        DeliveryPolicy<Visited> policy =
                DeliveryPolicy.DEFAULT
                        .withAttempts(scenario.attempts())
                        .withBackoff(Duration.ofMillis(1), Duration.ofMillis(20))
                        .withConcurrency(scenario.concurrency(), event -> event.job() % 200);
        return Outbox.each(outbox.name(), policy, this::handle);
    }

    private Optional<Command> handle(Published<Visited> next) throws IOException {
        Optional<EntryId> epoch = replica.published().fence();
        if (!isStillWanted()) throw new IOException("abandoned");
        if (faults.throwsIn(outbox)) throw new IOException("x".repeat(400));
        int bytes = faults.has(Fault.LARGE_RESULTS) ? Scenario.LARGE_BYTES : 0;
        results.put(new EventId(next.id(), next.position()), new Result(epoch, bytes));
        return Optional.of(jobs.visit(next.event().job(), next.event().stop() + 1, bytes));
    }

    /** Returns when the handler does not hang, like a socket that ignores interrupts. */
    private boolean isStillWanted() {
        boolean interrupted = false;
        running.incrementAndGet();
        while (true) {
            try {
                faults.hangIn(outbox);
                break;
            } catch (InterruptedException e) {
                if (!interrupted) abandoned.incrementAndGet();
                interrupted = true;
            }
        }
        if (interrupted) abandoned.decrementAndGet();
        running.decrementAndGet();
        return !interrupted;
    }

    int runningCalls() {
        return running.get();
    }

    /** Those of the running calls that were interrupted. */
    int abandonedCalls() {
        return abandoned.get();
    }

    /** The results that this epoch's leader has to keep, because their events still wait. */
    long heldBytes() {
        Map<EventId, Result> returned = Map.copyOf(results);
        OutboxQueue waiting = replica.effects().pending().outbox(outbox.name());
        Optional<EntryId> epoch = replica.published().fence();
        return returned.entrySet().stream()
                .filter(each -> epoch.isPresent() && each.getValue().epoch().equals(epoch))
                .filter(each -> waiting.contains(each.getKey()))
                .mapToLong(each -> each.getValue().bytes())
                .sum();
    }
}
