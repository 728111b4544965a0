package io.ringfence.internal.replica.entity;

import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.entity.internal.Idempotent;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.levels.IdempotencyRecord;
import io.ringfence.internal.replica.entity.store.EntityFiles;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.state.ReadAhead;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Loads the entities of requests and those of timers, each in one {@link ReadBatch} at a time, so
 * that neither waits for the other. Decodes each request once.
 */
final class EntityReads<C> implements ReadAhead<C> {
    /** How many of the waiting requests, and how many timers, one batch covers. */
    private static final int WINDOW = 256;

    private static final class Decoded<C> {
        private final C request;
        private final String id;

        /**
         * That of its {@link IdempotencyRecord}; null without one, and once it is known to be new.
         */
        private String recordKey;

        Decoded(C request, String id) {
            this.request = request;
            this.id = id;
            this.recordKey =
                    Idempotent.in(request)
                            .map(once -> IdempotencyRecord.keyOf(id, once.hash()))
                            .orElse(null);
        }

        /**
         * What the decision reads next, besides its entity. Only a key that was used before needs
         * its entity's mark. Never blocks.
         */
        Optional<String> nextRecord(EntityMap state) {
            if (recordKey == null) return Optional.empty();
            if (!state.isInMemory(recordKey)) return Optional.of(recordKey);
            if (state.get(recordKey) != null) {
                return Optional.of(IdempotencyRecord.markOf(recordKey));
            }
            recordKey = null;
            return Optional.empty();
        }

        Stream<String> reads(EntityMap state) {
            return nextRecord(state).map(key -> Stream.of(id, key)).orElseGet(() -> Stream.of(id));
        }
    }

    private final EventSourcedMachine<?, C, ?, ?> machine;
    private final EntityFiles files;
    private IdentityHashMap<Payload, Decoded<C>> decoded = new IdentityHashMap<>();
    private final Lane ofRequests = new Lane();
    private final Lane ofTimers = new Lane();

    /** A state with its next stored timers, which another thread reads. */
    private record TimerRead(
            EntityMap before, CompletableFuture<EntityMap> after, long sinceNanos) {
        boolean continues(EntityMap now) {
            return before.timers().window().horizon().equals(now.timers().window().horizon());
        }

        /** Empty if a snapshot has overtaken the read, which then has to be repeated. */
        Optional<EntityMap> resultFor(EntityMap now) {
            try {
                return now.withTimersOf(after.join());
            } catch (CompletionException e) {
                if (now.isReadable() && !before.isReadable()) return Optional.empty();
                Throwable cause = e.getCause();
                throw new StateUnavailable("the timers cannot be read: " + cause, cause);
            }
        }
    }

    /** The state whose stored timers the actor waits for, until their read starts. */
    private Optional<EntityMap> missingTimers = Optional.empty();

    private Optional<TimerRead> timerRead = Optional.empty();

    private final class Lane {
        private Optional<ReadBatch> batch = Optional.empty();

        /** Nothing proceeds during a batch, so that its entries are also replicated together. */
        private boolean loading;

        /** The entity that the actor waits for. */
        private Optional<String> missing = Optional.empty();

        boolean isLoaded(EntityMap state, Optional<String> id) {
            missing = id.isPresent() && isLoaded(state, id.get()) ? Optional.empty() : id;
            return missing.isEmpty();
        }

        private boolean isLoaded(EntityMap state, String id) {
            loading = loading && !batch.orElseThrow().isDone();
            if (loading) {
                batch.orElseThrow().requireProgress();
                return false;
            }
            return state.isInMemory(id) || (batch.isPresent() && batch.get().offer(id));
        }

        boolean needsBatch() {
            return !loading && missing.isPresent();
        }

        void load(EntityMap state, Stream<String> next, Runnable onLoaded) {
            if (!needsBatch()) return;
            Set<String> ids = new LinkedHashSet<>();
            ids.add(missing.orElseThrow());
            next.filter(id -> !state.isInMemory(id)).forEachOrdered(ids::add);
            missing = Optional.empty();
            loading = true;
            batch = Optional.of(ReadBatch.start(files, ids, onLoaded));
        }

        void free() {
            missing = Optional.empty();
            if (batch.isEmpty() || !batch.get().isDone()) return;
            batch = Optional.empty();
            loading = false;
        }
    }

    EntityReads(EventSourcedMachine<?, C, ?, ?> machine, EntityFiles files) {
        this.machine = machine;
        this.files = files;
    }

    @Override
    public boolean isLoaded(Object state, Payload request) {
        Optional<Decoded<C>> read = decoded(request);
        EntityMap entities = (EntityMap) state;
        return ofRequests.isLoaded(entities, read.map(each -> each.id))
                // The first may find the record, and the second then needs the mark.
                && ofRequests.isLoaded(entities, read.flatMap(each -> each.nextRecord(entities)))
                && ofRequests.isLoaded(entities, read.flatMap(each -> each.nextRecord(entities)));
    }

    @Override
    public boolean isLoaded(Object state, ScheduledTimer timer) {
        timerRead = timerRead.filter(read -> read.continues((EntityMap) state));
        return ofTimers.isLoaded((EntityMap) state, Optional.of(EntityIds.ownerOf(timer.key())));
    }

    @Override
    public boolean hasTimersByKey() {
        return true;
    }

    @Override
    public List<ScheduledTimer> timersOf(Object state, Payload request, PendingEffects heap) {
        String id = keyOf(request).orElse(null);
        if (id == null) return List.of();
        EntityMap entities = (EntityMap) state;
        List<ScheduledTimer> all = new ArrayList<>();
        for (var each : StoredEntity.timersOf(entities.find(id)).entrySet()) {
            String key = EntityIds.timer(id, each.getKey());
            if (each.getValue() == StoredEntity.IN_HEAP) heap.timer(key).ifPresent(all::add);
            else all.add(entities.timers().withFailures(new ScheduledTimer(key, each.getValue())));
        }
        return all;
    }

    @Override
    @SuppressWarnings("unchecked") // the state is an EntityMap
    public <S> Optional<S> withMoreTimers(S state) {
        EntityMap now = (EntityMap) state;
        TimerRead read = timerRead.filter(each -> each.continues(now)).orElse(null);
        if (read != null && !read.after().isDone()) {
            missingTimers = Optional.empty();
            ReadBatch.requireProgress(files, read.sinceNanos());
            return Optional.empty();
        }
        Optional<EntityMap> more = read == null ? Optional.empty() : read.resultFor(now);
        missingTimers = more.isEmpty() ? Optional.of(now) : Optional.empty();
        return (Optional<S>) more;
    }

    @Override
    public Optional<String> keyOf(Payload request) {
        return decoded(request).map(each -> each.id);
    }

    private Optional<Decoded<C>> decoded(Payload request) {
        Decoded<C> known = decoded.get(request);
        if (known != null) return Optional.of(known);
        try {
            C read = machine.codec().decodeCommand(request.toByteArray());
            known = new Decoded<>(read, machine.key(read));
            decoded.put(request, known);
            return Optional.of(known);
        } catch (Throwable e) {
            // The decision or the query fails in the same way, before it reads anything.
            return Optional.empty();
        }
    }

    @Override
    public Optional<C> take(Payload request) {
        return Optional.ofNullable(decoded.remove(request)).map(each -> each.request);
    }

    @Override
    public boolean needsBatch(int waiting) {
        // A retry or a rejected request is never taken.
        if (decoded.size() > waiting) decoded = new IdentityHashMap<>();
        if (waiting > 0) {
            return missingTimers.isPresent() || ofRequests.needsBatch() || ofTimers.needsBatch();
        }
        missingTimers = Optional.empty();
        timerRead = Optional.empty();
        ofRequests.free();
        ofTimers.free();
        return false;
    }

    @Override
    public void load(
            Object state,
            Stream<ScheduledTimer> timers,
            Stream<Payload> requests,
            Runnable onLoaded) {
        if (missingTimers.isPresent()) {
            EntityMap before = missingTimers.get();
            CompletableFuture<EntityMap> after =
                    CompletableFuture.supplyAsync(before::withMoreTimers, ReadBatch.THREADS);
            after.whenComplete((read, failure) -> onLoaded.run());
            timerRead = Optional.of(new TimerRead(before, after, System.nanoTime()));
            missingTimers = Optional.empty();
        }
        ofRequests.load(
                (EntityMap) state,
                requests.limit(WINDOW)
                        .flatMap(each -> decoded(each).stream())
                        .flatMap(each -> each.reads((EntityMap) state)),
                onLoaded);
        ofTimers.load(
                (EntityMap) state,
                timers.limit(WINDOW).map(timer -> EntityIds.ownerOf(timer.key())),
                onLoaded);
    }
}
