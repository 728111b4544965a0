package io.ringfence.internal.replica.core;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.client.WaitingBytes;
import io.ringfence.entity.internal.EntityQuery.Scan;
import io.ringfence.entity.internal.Kinds;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.entity.ScanPage;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.memory.MemoryBudget.Buffer;
import io.ringfence.internal.replica.message.ReplicaMessage.RunQuery;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Answers the scans of one replica's entities after their read barrier. They wait for the disk, so
 * they run on one thread for the whole process, which rests while there are writes.
 */
final class Scans {
    private static final int WAITING_MAX = 64;
    private static final int PAGE_BYTES_MAX = 128 << 10;

    /** The pages of all partitions together may take as much as this many pages. */
    private static final int MERGED_PAGES = 2;

    /** Beside writes, the thread rests this many times as long as a page took. */
    private static final int REST_FACTOR = 4;

    private static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Executor THREAD =
            new ThreadPoolExecutor(
                    0,
                    1,
                    10,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    new DaemonThreads("ringfence-scan"));

    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong waitingBytes = new AtomicLong();

    /** The entry of the previous page. For the scans' thread only. */
    private EntryId previous = EntryId.ZERO;

    static boolean isScan(RunQuery query, Machine<?, ?, ?> machine) {
        return machine.shared().storage().isScanned() && Kinds.isScan(query.query());
    }

    /**
     * What the waiting scans, and the one page that is being read, take of {@link Buffer#READS}.
     */
    long bytes() {
        return waiting.get() == 0 ? 0 : waitingBytes.get() + PAGE_BYTES_MAX;
    }

    boolean isFull() {
        return waiting.get() >= WAITING_MAX;
    }

    int waiting() {
        return waiting.get();
    }

    void add(RunQuery query, Machine<?, ?, ?> machine) {
        Source source =
                new Source(
                        machine.shared(),
                        (EventSourcedMachine<?, ?, ?, ?>) machine.stateMachine(),
                        machine.replies().sizes().stateReplyBytes());
        waiting.incrementAndGet();
        waitingBytes.addAndGet(WaitingBytes.of(query.query()));
        THREAD.execute(() -> run(query, source));
    }

    private void run(RunQuery query, Source source) {
        long begun = System.nanoTime();
        Outcome<Payload> outcome = source.answer(query);
        long tookNanos = System.nanoTime() - begun;
        waitingBytes.addAndGet(-WaitingBytes.of(query.query()));
        waiting.decrementAndGet();
        LeaderReservations.respond(query, outcome);
        if (outcome instanceof Outcome.Done<Payload> done && !done.at().equals(previous)) {
            previous = done.at();
            LockSupport.parkNanos(Math.min(REST_NANOS_MAX, REST_FACTOR * tookNanos));
        }
    }

    /** Holds no state, so that a waiting scan keeps no old one in the heap. */
    private record Source(
            GroupContext shared, EventSourcedMachine<?, ?, ?, ?> machine, int replyBytesMax) {
        Outcome<Payload> answer(RunQuery query) {
            try {
                PublishedState.AppliedState applied =
                        shared.published()
                                .state()
                                .filter(state -> !state.at().index().isBefore(query.at()))
                                .orElseThrow(
                                        () ->
                                                new StateUnavailable(
                                                        "the replica is restoring its state"));
                return new Outcome.Done<>(page(query.query(), applied), applied.at());
            } catch (StateUnavailable e) {
                return MachineQueries.unavailable(e);
            } catch (Throwable e) {
                Optional<Outcome<Payload>> later = MachineQueries.ofLaterRelease(e);
                if (later.isPresent()) return later.get();
                shared.errors().logIfUnexpected("answering a scan", e);
                return new Outcome.Rejected<>(new Rejection.Failed(FailureText.of(e)));
            }
        }

        private Payload page(Payload query, PublishedState.AppliedState applied) {
            Kinds kinds = EntityMachine.in(machine).orElseThrow().kinds();
            Scan scan = (Scan) kinds.codec().decodeCommand(query.toByteArray());
            machine.requirePartitions(scan.partitions());
            int share = MERGED_PAGES * PAGE_BYTES_MAX / Math.max(MERGED_PAGES, scan.partitions());
            ScanPage page =
                    new ScanPage(
                            kinds.named(scan.kind()),
                            scan,
                            Math.min(share, replyBytesMax),
                            replyBytesMax);
            EntityMap entities = (EntityMap) applied.state();
            return Payload.wrap(kinds.codec().encodeReply(page.read(entities, applied.effects())));
        }
    }
}
