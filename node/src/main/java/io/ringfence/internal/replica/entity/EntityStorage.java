package io.ringfence.internal.replica.entity;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.internal.replica.entity.levels.IdempotencyRecord;
import io.ringfence.internal.replica.entity.levels.Merges;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import io.ringfence.internal.replica.entity.store.EntityFiles;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.EntityTable;
import io.ringfence.internal.replica.entity.store.Splice;
import io.ringfence.internal.replica.state.DeferredChange;
import io.ringfence.internal.replica.state.ReadAhead;
import io.ringfence.internal.replica.state.SnapshotFeed;
import io.ringfence.internal.replica.state.SnapshotPeers;
import io.ringfence.internal.replica.state.SnapshotSegments;
import io.ringfence.internal.replica.state.SnapshotVerifier;
import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.internal.replica.state.StateStorage;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.TimerWindow;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.session.FeedRules;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps the entities of an {@link EntityMachine} in segments, where they stay encoded (ADR 0009).
 */
@SuppressWarnings("unchecked") // each state of that machine is an EntityMap
public record EntityStorage(EntityFiles files) implements StateStorage {
    /** Each partition's snapshot blocks a thread for as long as it takes. */
    private static final Executor THREADS =
            new ThreadPoolExecutor(
                    0,
                    Integer.MAX_VALUE,
                    10,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    new DaemonThreads("ringfence-segments"));

    /** See {@link EntityFiles#keptBytes}. */
    public static EntityStorage of(EntityDirectory directory, LongSupplier keptBytes) {
        return new EntityStorage(
                new EntityFiles(directory, Merges.Sizes.FORMAT, keptBytes, THREADS));
    }

    @Override
    public <S> S empty(StateMachine<S, ?, ?> machine) {
        return (S) files.empty();
    }

    @Override
    public <S> Image<S> restore(ChunkStore chunks, ChunkedSnapshot id, SnapshotCodec<S> codec) {
        return (Image<S>) files.repair().restore(id);
    }

    @Override
    public <S> Iterator<byte[]> encode(
            S state, SnapshotFeed feed, SnapshotCodec<S> codec, int version, SnapshotWork work) {
        return files.writer().records((EntityMap) state, new LoggedFeed(feed), work);
    }

    /** The pages are never decoded, so their checksums show that they are those of the state. */
    @Override
    public <S> SnapshotVerifier.Coverage verify(
            SnapshotVerifier written, Image<S> content, SnapshotCodec<S> codec, SnapshotWork work) {
        SnapshotReader reader = written.readers().get();
        SnapshotVerifier.head(content).accept(reader);
        files.writer().verify((EntityMap) content.state(), reader, work);
        return SnapshotVerifier.Coverage.WHOLE;
    }

    @Override
    public boolean decodesSnapshots() {
        return false;
    }

    @Override
    public Growth growth(Object before, Object after) {
        long bytes = ((EntityMap) after).growthBytes((EntityMap) before);
        if (bytes != 0) return bytes > 0 ? Growth.GROWS : Growth.SHRINKS;
        if (((EntityMap) after).hasRemembered((EntityMap) before)) return Growth.GROWS;
        return ((EntityMap) after).hasDeleted((EntityMap) before) ? Growth.SHRINKS : Growth.NONE;
    }

    @Override
    public int changeBytes(Object before, Object after) {
        return ((EntityMap) after).changeBytes((EntityMap) before);
    }

    @Override
    public <S> S logging(S state, boolean splices, FeedDemand demand) {
        return (S) ((EntityMap) state).logging(splices, demand);
    }

    @Override
    public boolean hasFeed() {
        return true;
    }

    @Override
    public Optional<FeedRules.Source> sourceOf(Content.Decided content, List<?> decoded) {
        return FeedEntries.sourceOf(content, (List<EntityEvent>) decoded);
    }

    @Override
    public <R> Optional<DeferredChange<R>> deferredChange(List<?> events, Object after) {
        EntityEvent last = (EntityEvent) events.get(events.size() - 1);
        if (last.write() != EntityEvent.Write.SPLICE) return Optional.empty();
        DeferredChange<?> change =
                new SplicedChange(last.id(), new Splice(last.value()), (EntityMap) after);
        return Optional.of((DeferredChange<R>) change);
    }

    @Override
    public long shrunkBytes(Object state) {
        return ((EntityMap) state).shrunkBytes();
    }

    @Override
    public long droppedBytes(Feed feed) {
        EntityTable table = files.current();
        return table == null ? 0 : table.feed().droppedBytes(feed.streams());
    }

    @Override
    public <C> ReadAhead<C> readAhead(StateMachine<?, C, ?> machine) {
        return new EntityReads<>((EventSourcedMachine<?, C, ?, ?>) machine, files);
    }

    @Override
    public boolean isReadable(Object state) {
        return ((EntityMap) state).isReadable();
    }

    @Override
    public <S> S purged(S state, long steadyMillis, int format) {
        EntityMap entities = (EntityMap) state;
        if (Feature.IDEMPOTENCY_KEYS.isActive(format)) {
            entities = entities.withOnly("", IdempotencyRecord.mark(steadyMillis));
        }
        return (S) entities.merged();
    }

    @Override
    public <S> S merged(S state) {
        return (S) ((EntityMap) state).merged();
    }

    @Override
    public TimerWindow timers(Object state) {
        return ((EntityMap) state).timers().window();
    }

    @Override
    public long timerCount(Object state) {
        return ((EntityMap) state).timers().all().count();
    }

    @Override
    public <S> EncodedDecision<S> postponed(S state, ScheduledTimer later) {
        EntityEvent event = EntityWrite.postponing((EntityMap) state, later);
        return new EncodedDecision<>(
                List.of(Payload.wrap(EntityEvent.CODEC.encode(event))),
                Payload.EMPTY,
                Optional.empty(),
                (S) event.applyTo((EntityMap) state),
                List.of(event),
                EntryEffects.NONE);
    }

    @Override
    public boolean isScanned() {
        return true;
    }

    @Override
    public Optional<SnapshotSegments> segments() {
        return Optional.of(files.transfer());
    }

    @Override
    public Optional<Executor> threads() {
        return Optional.of(files.executor());
    }

    @Override
    public Optional<Path> directory() {
        return Optional.of(files.directory().path());
    }

    @Override
    public void attach(Supplier<ChunkStore> chunks, boolean external, Consumer<Local> rules) {
        files.attach(chunks, external, rules);
    }

    @Override
    public void join(ReplicaId self, SnapshotPeers peers, IntSupplier nodeGroups) {
        files.join(self, peers, nodeGroups);
    }

    @Override
    public void fewVoters(boolean are) {
        files.fewVoters(are);
    }

    @Override
    public void follow(Optional<ChunkedSnapshot> snapshot) {
        files.follow(snapshot);
    }

    @Override
    public void close() {
        files.close();
    }
}
