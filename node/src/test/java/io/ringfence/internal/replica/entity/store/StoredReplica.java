package io.ringfence.internal.replica.entity.store;

import com.typesafe.config.ConfigFactory;
import io.ringfence.internal.replica.entity.levels.FeedChanges;
import io.ringfence.internal.replica.entity.levels.Merges;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.persistence.internal.snapshot.SnapshotRecords;
import io.ringfence.persistence.internal.snapshot.SnapshotWriter;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.log.ChunkRanges;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.session.Sessions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Entity files over a chunk store. Their background work runs only when the test says so. */
public final class StoredReplica implements AutoCloseable {
    static final int KEPT_BYTES = 4 << 10;
    static final Merges.Sizes SIZES = new Merges.Sizes(10 << 10, 20 << 10, 40 << 10);

    final String disk = UUID.randomUUID().toString();
    final List<Local> toRules = new ArrayList<>();
    final EntityDirectory directory;
    final ChunkStore store;
    public EntityFiles files;
    public ChunkedSnapshot newest;

    /** That of the last snapshot. */
    long index;

    private final Thread owner = Thread.currentThread();
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final BlockingQueue<Runnable> delayed = new LinkedBlockingQueue<>();
    private boolean external;
    private boolean fewVoters;

    /** One of three voters with the embedded database, so it keeps no copies. */
    public StoredReplica(Path data) {
        this(data, StoredReplica::memory);
    }

    StoredReplica(Path data, Function<String, ChunkStore> stores) {
        this.store = stores.apply(disk);
        this.directory = EntityDirectory.of(data, "g-0");
        start();
    }

    private static ChunkStore memory(String disk) {
        String settings = "ringfence.chunk-store { memory-chunk-bytes = 4000, disk = \"%s\" }";
        return new MemoryChunks(ConfigFactory.parseString(settings.formatted(disk)))
                .open("g", ReplicaId.of("r1"), Ownership.BY_DIRECTORY);
    }

    private void start() {
        files =
                new EntityFiles(
                        directory,
                        SIZES,
                        () -> KEPT_BYTES,
                        work ->
                                (owner.equals(Thread.currentThread()) ? background : delayed)
                                        .add(work));
        configure(external, fewVoters);
    }

    void configure(boolean externalDatabase, boolean few) {
        external = externalDatabase;
        fewVoters = few;
        files.attach(() -> store, external, toRules::add);
        files.fewVoters(fewVoters);
    }

    /** Adds entities of 100 bytes, whose values are that byte. */
    static EntityMap filled(EntityMap state, int from, int to, int content) {
        byte[] value = new byte[100];
        Arrays.fill(value, (byte) content);
        EntityMap more = state;
        for (int n = from; n < to; n++) more = more.with(id(n), value);
        return more;
    }

    static String id(int n) {
        return "e/" + (1_000 + n);
    }

    /** Writes only the chunks. */
    ChunkedSnapshot write(Iterator<byte[]> state) {
        List<byte[]> all = new ArrayList<>();
        state.forEachRemaining(all::add);
        SnapshotRecords records =
                new SnapshotRecords(Sessions.NONE, PendingEffects.NONE, all.iterator());
        return SnapshotWriter.write(store, EntryId.of(1, ++index), records, Runnable::run).join();
    }

    /** Makes a snapshot in data format 4 the newest. A restart opens it. */
    ChunkedSnapshot snapshotInPages(EntityMap state) {
        record(write(state.records()));
        return newest;
    }

    ChunkedSnapshot prepare(EntityMap state) {
        return prepare(state, SnapshotWork.NONE);
    }

    ChunkedSnapshot prepare(EntityMap state, SnapshotWork work) {
        ChunkedSnapshot head = write(files.writer().records(state, FeedChanges.NONE, work));
        files.writer().verify(state, SnapshotReader.of(store, head), work);
        return head;
    }

    /** A snapshot with a feed, at that entry. */
    ChunkedSnapshot prepare(EntryId at, EntityMap state, PendingEffects effects, FeedChanges feed) {
        SnapshotRecords records =
                new SnapshotRecords(
                        Sessions.NONE,
                        effects,
                        files.writer().records(state, feed, SnapshotWork.NONE));
        ChunkedSnapshot head = SnapshotWriter.write(store, at, records, Runnable::run).join();
        files.writer().verify(state, SnapshotReader.of(store, head), SnapshotWork.NONE);
        return head;
    }

    /** The journal names that snapshot. */
    void record(ChunkedSnapshot head) {
        newest = head;
        files.follow(Optional.of(head));
        settle();
    }

    /** Drops all other snapshots afterwards. */
    public ChunkedSnapshot snapshot(EntityMap state) {
        record(prepare(state));
        dropOthers();
        return newest;
    }

    void dropOthers() {
        stored().filter(each -> !each.isSegment() && !each.equals(newest)).forEach(this::drop);
    }

    void drop(ChunkedSnapshot head) {
        SnapshotReader.await(store.remove(head));
        files.transfer().onDropped();
        settle();
    }

    Stream<ChunkedSnapshot> stored() {
        return SnapshotReader.await(store.list()).stream().map(ChunkStore.Held::snapshot);
    }

    List<ChunkedSnapshot> copies() {
        return stored().filter(ChunkedSnapshot::isSegment).toList();
    }

    EntityMap restore() {
        EntityMap state = files.repair().restore(newest).state();
        settle();
        return state;
    }

    /** The first half of a restart. */
    void reopen() {
        files.close();
        start();
        record(newest);
    }

    public EntityMap restart() {
        reopen();
        return restore();
    }

    /** Fetches the head, and returns the numbers of the chunks that are still missing. */
    List<Integer> offer(StoredReplica source, ChunkedSnapshot head) {
        index = Math.max(index, head.entryId().index().value());
        for (int n = 0; n < head.chunks(); n++) {
            SnapshotReader.await(
                    store.write(head, n, SnapshotReader.await(source.store.read(head, n))));
        }
        ChunkRanges present = files.transfer().expect(head);
        settle();
        return IntStream.range(0, source.listed(head).chunksOf(any -> true).size())
                .filter(n -> !present.contains(n))
                .boxed()
                .toList();
    }

    void fetch(StoredReplica source, ChunkedSnapshot head, List<Integer> chunks) {
        for (int n : chunks) {
            files.transfer().write(head, n, source.files.transfer().read(head, n, false));
        }
    }

    /** Receives the source's newest snapshot, and returns the segments that it had to fetch. */
    public List<Segment> receive(StoredReplica source) {
        ChunkedSnapshot head = source.newest;
        List<Integer> missing = offer(source, head);
        fetch(source, head, missing);
        files.transfer().verify(head);
        return missing.stream().map(n -> listed(head).part(n).segment()).distinct().toList();
    }

    public EntityMap install(ChunkedSnapshot head) {
        record(head);
        dropOthers();
        return restore();
    }

    /** Runs the work that is due at once. */
    void settle() {
        while (!background.isEmpty()) background.remove().run();
    }

    /** Runs delayed work too. */
    void workUntil(BooleanSupplier done) throws InterruptedException {
        for (settle(); !done.getAsBoolean(); settle()) {
            Objects.requireNonNull(delayed.poll(30, TimeUnit.SECONDS), "no work is left").run();
        }
    }

    SegmentChunks listed(ChunkedSnapshot head) {
        return files.keeper().listedBy(head).orElseThrow();
    }

    List<Segment> segments() {
        return files.current().layout().segments();
    }

    Set<Path> filesOf(ChunkedSnapshot... heads) {
        return Stream.of(heads)
                .flatMap(head -> listed(head).segments().stream())
                .map(directory::fileOf)
                .collect(Collectors.toSet());
    }

    Set<Path> allFiles() {
        try (Stream<Path> all = Files.list(directory.path())) {
            return all.collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Changes a byte of the segment's first page. */
    void damage(Segment segment) throws IOException {
        byte[] bytes = Files.readAllBytes(directory.fileOf(segment));
        bytes[10] ^= 1;
        Files.write(directory.fileOf(segment), bytes);
    }

    @Override
    public void close() {
        files.close();
    }
}
