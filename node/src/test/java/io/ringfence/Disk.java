package io.ringfence;

import akka.persistence.PersistentRepr;
import akka.serialization.Serialization;
import akka.serialization.Serializers;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.codec.RingfenceSerializer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The journal rows of a node, as bytes, which outlive its process. A test can observe writes, make
 * them fail or hang, and corrupt rows. An actor system's configuration selects a disk by its name.
 */
public final class Disk {
    private static final Map<String, Disk> DISKS = new ConcurrentHashMap<>();

    private final String name;
    private final List<Row> rows = new ArrayList<>();
    private Consumer<Object> watcher = event -> {};
    private Class<?> failing = Nothing.class;
    private int failures;
    private int writes;
    private int failingReads;
    private Class<?> held = Nothing.class;
    private Class<?> muted = Nothing.class;
    private CompletableFuture<Void> healed = new CompletableFuture<>();

    /** A type that matches no event. */
    private static final class Nothing {}

    /** A stored event. */
    record Row(String persistenceId, long number, int serializer, String manifest, byte[] bytes) {}

    private Disk(String name) {
        this.name = name;
    }

    /** A disk that no other test has. */
    public static Disk empty() {
        return DISKS.computeIfAbsent("disk-" + UUID.randomUUID(), Disk::new);
    }

    /** A new disk with the current content of this one. */
    public synchronized Disk copy() {
        Disk copy = empty();
        copy.rows.addAll(rows);
        return copy;
    }

    static Disk named(String name) {
        return DISKS.get(name);
    }

    public String name() {
        return name;
    }

    /** The settings that store the journal of that group's replica on this disk. */
    public Config journal(String group, String replica) {
        return ConfigFactory.parseMap(Map.of("class", DiskJournal.class.getName(), "disk", name))
                .atPath("ringfence.journals." + group + "." + replica);
    }

    /** Reports each event before it is written. */
    public synchronized void watch(Consumer<Object> watcher) {
        this.watcher = watcher;
    }

    /** Fails that many of the next writes of events of that type, without writing. */
    public synchronized void fail(int writes, Class<?> type) {
        failing = type;
        failures = writes;
    }

    /** Fails that many of the next reads. */
    public synchronized void failReads(int reads) {
        failingReads = reads;
    }

    /** Blocks writes of events of that type until {@link #heal}. */
    public synchronized void hold(Class<?> type) {
        held = type;
    }

    /** Blocks all writes until {@link #heal}. */
    public void hang() {
        hold(Object.class);
    }

    /** Writes events of that type, but withholds the acknowledgement. */
    public synchronized void mute(Class<?> type) {
        muted = type;
    }

    /** Completes the blocked writes, and clears all faults. */
    public synchronized void heal() {
        failing = Nothing.class;
        muted = Nothing.class;
        release();
    }

    /** Unblocks the waiting writes. Injected failures still apply. */
    public synchronized void release() {
        held = Nothing.class;
        CompletableFuture<Void> before = healed;
        healed = new CompletableFuture<>();
        before.complete(null);
    }

    /** Drops the blocked writes, as a power failure does. */
    public synchronized void dropBlockedWrites() {
        healed = new CompletableFuture<>();
        heal();
    }

    /** True once all injected read failures have occurred. */
    public synchronized boolean isReadable() {
        return failingReads == 0;
    }

    /** True while a write waits for {@link #heal}. */
    public synchronized boolean isWriting() {
        return healed.getNumberOfDependents() > 0;
    }

    /**
     * Replaces all rows of that actor.
     *
     * @param events each a manifest, a space, and its bytes in hexadecimal
     */
    public synchronized void overwrite(String persistenceId, List<String> events) {
        rows.clear();
        for (String event : events) {
            String[] parts = event.split(" ");
            byte[] bytes = HexFormat.of().parseHex(parts[1]);
            int serializer = RingfenceSerializer.IDENTIFIER;
            rows.add(new Row(persistenceId, rows.size() + 1, serializer, parts[0], bytes));
        }
    }

    public synchronized int size() {
        return rows.size();
    }

    /** How many writes were done, of one row or several. */
    public synchronized int writes() {
        return writes;
    }

    /** Corrupts one row. */
    public synchronized void damage(int row, UnaryOperator<byte[]> damage) {
        Row old = rows.get(row);
        rows.set(
                row,
                new Row(
                        old.persistenceId(),
                        old.number(),
                        old.serializer(),
                        old.manifest(),
                        damage.apply(old.bytes().clone())));
    }

    /** Fails the next write. The replica then finds its journal damaged, and fails permanently. */
    public synchronized void failPermanently() {
        damage(
                0,
                bytes -> {
                    bytes[bytes.length - 1] ^= 1;
                    return bytes;
                });
        fail(1, Object.class);
    }

    /** Completes when the batch is written and may be acknowledged; fails if nothing is written. */
    synchronized CompletableFuture<Void> write(
            List<PersistentRepr> batch, Serialization serialization) {
        if (holds(batch, held)) return healed.thenRun(() -> writeNow(batch, serialization));
        try {
            writeNow(batch, serialization);
        } catch (IllegalStateException e) {
            return CompletableFuture.failedFuture(e);
        }
        return holds(batch, muted)
                ? new CompletableFuture<>()
                : CompletableFuture.completedFuture(null);
    }

    private static boolean holds(List<PersistentRepr> batch, Class<?> type) {
        return batch.stream().anyMatch(one -> type.isInstance(one.payload()));
    }

    private synchronized void writeNow(List<PersistentRepr> batch, Serialization serialization) {
        if (holds(batch, failing) && failures-- > 0) {
            throw new IllegalStateException("the disk failed");
        }
        writes++;
        for (PersistentRepr one : batch) {
            watcher.accept(one.payload());
            rows.add(row(one, serialization));
        }
    }

    private static Row row(PersistentRepr one, Serialization serialization) {
        Object event = one.payload();
        return new Row(
                one.persistenceId(),
                one.sequenceNr(),
                serialization.findSerializerFor(event).identifier(),
                Serializers.manifestFor(serialization.findSerializerFor(event), event),
                serialization.serialize(event).get());
    }

    public synchronized List<Row> rows(String persistenceId) {
        if (failingReads > 0) {
            failingReads--;
            throw new IllegalStateException("the disk could not be read");
        }
        return rows.stream().filter(row -> row.persistenceId().equals(persistenceId)).toList();
    }
}
