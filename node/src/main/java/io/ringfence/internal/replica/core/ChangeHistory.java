package io.ringfence.internal.replica.core;

import io.ringfence.api.Change;
import io.ringfence.api.Codec;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The most recent changes on one replica, up to a size limit. One thread writes. Readers on other
 * threads each keep a position, and learn when they have fallen behind.
 */
public final class ChangeHistory<R> {
    /** Roughly the memory that a change takes in addition to its bytes. */
    static final int OVERHEAD_BYTES = 256;

    /** Changes per read, so that a reader never blocks the replica's thread for long. */
    static final int READ_MAX = 256;

    /**
     * A page of changes.
     *
     * @param first the oldest index from which changes are still kept
     * @param changes in order, from the requested index on
     * @param next the index at which to continue
     */
    record Section<R>(Index first, List<KeptChange<R>> changes, Index next) {}

    private final int changeBytesMax;
    private final LongSupplier bytesMax;

    private final ChangeRing<R> kept;

    private final Codec<?, R> codec;

    private volatile Runnable reader = () -> {};
    private Index first = Index.of(1);
    private Index reached = Index.ZERO;
    private long bytes;

    /** {@code bytesMax} limits the total size of the kept changes, and may vary over time. */
    public ChangeHistory(Codec<?, R> codec, int changeBytesMax, LongSupplier bytesMax) {
        this.codec = MachineFormats.ofReplica(codec);
        this.kept = new ChangeRing<>(this.codec);
        this.changeBytesMax = changeBytesMax;
        this.bytesMax = bytesMax;
    }

    /** The maximum size of a change, and of all changes in one response. */
    int changeBytesMax() {
        return changeBytesMax;
    }

    /** Thread-safe. */
    Change<Payload> encoded(Change<R> change) {
        return new Change<>(change.at(), Payload.wrap(codec.encodeReply(change.what())));
    }

    /**
     * Sets the callback for added or removed changes. It runs on the replica's thread, and must not
     * block.
     */
    public void reader(Runnable now) {
        reader = now;
    }

    /** Restarts the history after that entry, when the state was reset or restored. */
    void restartAfter(EntryId after) {
        synchronized (this) {
            forgetUpTo(after.index());
            reached = after.index();
        }
        reader.run();
    }

    private void forgetUpTo(Index index) {
        kept.clear();
        bytes = 0;
        first = index.next();
    }

    /**
     * Adds the change of the entry, if it has one. A change that cannot be sent is not skipped
     * silently: watches have to start again after it.
     *
     * @param failed receives what the state machine or its codec threw
     */
    void add(EntryId at, Supplier<Optional<R>> change, Consumer<Throwable> failed) {
        try {
            Optional<R> what = change.get();
            if (what.isPresent()) add(at, what.get());
        } catch (Throwable e) {
            failed.accept(e);
            synchronized (this) {
                forgetUpTo(at.index());
            }
        }
    }

    private void add(EntryId at, R change) {
        byte[] encoded = codec.encodeReply(change);
        int size = encoded.length;
        if (size > changeBytesMax) {
            throw new IllegalArgumentException(
                    "a change of " + size + " bytes is larger than one may be, " + changeBytesMax);
        }
        synchronized (this) {
            kept.add(at, encoded);
            bytes += size + OVERHEAD_BYTES;
            trim();
        }
    }

    /**
     * Drops the oldest changes above the limit, which may also fall while nothing is added. The
     * newest change stays unless the limit is 0, because many partitions may divide the limit.
     */
    synchronized void trim() {
        long limit = bytesMax.getAsLong();
        while (bytes > limit && (kept.size() > 1 || limit == 0)) forgetOldest();
    }

    /** Drops the changes up to that entry. A watch that has seen them is not affected. */
    synchronized void purge(Index upTo) {
        for (int left = positionOf(upTo.next()); left > 0; left--) forgetOldest();
    }

    private void forgetOldest() {
        bytes -= kept.bytes(0) + OVERHEAD_BYTES;
        first = Index.of(kept.index(0) + 1);
        kept.removeOldest();
    }

    /** Makes the changes up to this entry visible to readers. */
    void publishUpTo(EntryId applied) {
        synchronized (this) {
            reached = applied.index();
        }
        reader.run();
    }

    /** At most {@link #READ_MAX} changes, from that index on. */
    synchronized Section<R> read(Index from) {
        Index end = reached.next().max(from);
        int begin = positionOf(from);
        int behind = positionOf(end);
        int count = Math.min(behind - begin, READ_MAX);
        Index next = begin + count < behind ? Index.of(kept.index(begin + count)) : end;
        return new Section<>(
                first, IntStream.range(begin, begin + count).mapToObj(kept::get).toList(), next);
    }

    /** The position of the first change at or after that index; the size if there is none. */
    private int positionOf(Index index) {
        int low = 0;
        int high = kept.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (kept.index(middle) < index.value()) low = middle + 1;
            else high = middle;
        }
        return low;
    }
}
