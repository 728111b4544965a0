package io.ringfence.internal.replica;

import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.entity.internal.EntityIds;
import io.ringfence.entity.internal.store.EntityMap;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.store.EntityFiles;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.effects.ScheduledTimer;
import io.ringfence.protocol.effects.StateUnavailable;
import io.ringfence.protocol.leader.DeferredRequests;
import io.ringfence.protocol.leader.LeaderRules;
import io.ringfence.protocol.leader.LeaderState;
import io.ringfence.protocol.leader.Replication;
import io.ringfence.protocol.session.DecidingState;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps an actor from blocking on the file of entities. The actor asks whether its next request is
 * loaded. If it is not, the requests wait in the actor's own queue, while one {@link ReadBatch} at
 * a time loads their entities. Each request is decoded once. Not thread-safe: a leader has one for
 * its epoch, and a replica has another for queries.
 */
public final class ReadAhead<C> {
    /** How many of the waiting requests, and how many timers, one batch covers. */
    private static final int WINDOW = 256;

    /** A batch includes the timers that are due within this time. */
    private static final long TIMERS_AHEAD_MILLIS = 100;

    private record Decoded<C>(C request, String id, int format) {}

    private final EventSourcedMachine<?, C, ?, ?> machine;
    private final EntityFiles files;
    private IdentityHashMap<Payload, Decoded<C>> decoded = new IdentityHashMap<>();
    private Optional<ReadBatch> batch = Optional.empty();

    /** Nothing proceeds during a batch, so that its requests are also replicated together. */
    private boolean loading;

    /** The entity that the actor waits for. */
    private Optional<String> missing = Optional.empty();

    private ReadAhead(EventSourcedMachine<?, C, ?, ?> machine, EntityFiles files) {
        this.machine = machine;
        this.files = files;
    }

    /** Empty unless the group has its entities in a file. */
    static <C> Optional<ReadAhead<C>> of(StateMachine<?, C, ?> machine, GroupContext shared) {
        return shared.entityFiles()
                .map(files -> new ReadAhead<>((EventSourcedMachine<?, C, ?, ?>) machine, files));
    }

    /** Loads what the leader waits for, if anything. Another thread then calls {@code onLoaded}. */
    public static void afterStep(LeaderState leader, Runnable onLoaded) {
        Replication r = leader.replication().orElse(null);
        if (r == null
                || !(r.ahead().orElse(null) instanceof DecidingState<?> ahead)
                || !(ahead.machine() instanceof EventDecider<?, ?> decider)
                || decider.reads().isEmpty()) return;
        ReadAhead<?> reads = decider.reads().get();
        long soonMillis = LeaderRules.timeMillis(leader) + TIMERS_AHEAD_MILLIS;
        int timers = ahead.effects().nextTimerMillis() <= soonMillis ? 1 : 0;
        if (!reads.needsBatch(r.deferred().all().size() + timers)) return;
        Stream<String> ofTimers =
                ahead.effects().timers().stream()
                        .limit(WINDOW)
                        .takeWhile(timer -> timer.atMillis() <= soonMillis)
                        .map(timer -> EntityIds.ownerOf(timer.key()));
        Stream<Payload> commands =
                r.deferred().all().values().stream().map(DeferredRequests.Request::command);
        reads.load(
                ahead.state(),
                Stream.concat(ofTimers, reads.ids(commands, ahead.format())),
                onLoaded);
    }

    /** Throws {@link StateUnavailable} if the read of the request's entity has failed. */
    boolean isLoaded(Object state, Payload request, int format) {
        missing = id(request, format).filter(id -> !isLoaded(state, id));
        return missing.isEmpty();
    }

    boolean isLoaded(Object state, ScheduledTimer timer) {
        missing = Optional.of(EntityIds.ownerOf(timer.key())).filter(id -> !isLoaded(state, id));
        return missing.isEmpty();
    }

    private boolean isLoaded(Object state, String id) {
        loading = loading && !batch.orElseThrow().isDone();
        if (loading) {
            batch.orElseThrow().requireProgress();
            return false;
        }
        return ((EntityMap) state).isInMemory(id) || (batch.isPresent() && batch.get().offer(id));
    }

    private Optional<String> id(Payload request, int format) {
        Decoded<C> known = decoded.get(request);
        if (known != null && known.format() == format) return Optional.of(known.id());
        try {
            C read = machine.in(format).codec().decodeCommand(request.toByteArray());
            String id = machine.key(read);
            decoded.put(request, new Decoded<>(read, id, format));
            return Optional.of(id);
        } catch (Throwable e) {
            // The decision or the query fails in the same way, before it reads anything.
            return Optional.empty();
        }
    }

    /** The decoded request, if {@link #isLoaded} could decode it. */
    Optional<C> take(Payload request) {
        return Optional.ofNullable(decoded.remove(request)).map(Decoded::request);
    }

    /** The entities of the first requests. */
    Stream<String> ids(Stream<Payload> requests, int format) {
        return requests.limit(WINDOW)
                .map(each -> id(each, format))
                .filter(Optional::isPresent)
                .map(Optional::get);
    }

    /** Called at the end of the actor's step. Also frees what no waiting request needs. */
    boolean needsBatch(int waiting) {
        // A retry or a rejected request is never taken.
        if (decoded.size() > waiting) decoded = new IdentityHashMap<>();
        if (waiting > 0) return !loading && missing.isPresent();
        if (batch.isPresent() && batch.get().isDone()) {
            batch = Optional.empty();
            loading = false;
        }
        return false;
    }

    /** Starts the batch that {@link #needsBatch} has asked for. */
    void load(Object state, Stream<String> next, Runnable onLoaded) {
        Set<String> ids = new LinkedHashSet<>();
        ids.add(missing.orElseThrow());
        next.filter(id -> !((EntityMap) state).isInMemory(id)).forEachOrdered(ids::add);
        missing = Optional.empty();
        loading = true;
        batch = Optional.of(ReadBatch.start(files, ids, onLoaded));
    }
}
