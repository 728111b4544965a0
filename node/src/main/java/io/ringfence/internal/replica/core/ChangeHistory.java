package io.ringfence.internal.replica.core;

import io.ringfence.api.Change;
import io.ringfence.api.Codec;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.internal.replica.state.DeferredChange;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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

    private static final Logger LOG = LoggerFactory.getLogger(ChangeHistory.class);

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
            if (what.isPresent()) add(at, what.get(), null);
        } catch (Throwable e) {
            fail(at, e, failed);
        }
    }

    /** Like {@link #add}. Until it is computed, the change counts only with what it keeps. */
    void addDeferred(EntryId at, DeferredChange<R> change, Consumer<Throwable> failed) {
        try {
            add(at, change.head(), change);
        } catch (Throwable e) {
            fail(at, e, failed);
        }
    }

    private void fail(EntryId at, Throwable cause, Consumer<Throwable> failed) {
        failed.accept(cause);
        synchronized (this) {
            forgetUpTo(at.index());
        }
    }

    private void add(EntryId at, R change, DeferredChange<R> deferred) {
        byte[] encoded = codec.encodeReply(change);
        int size = encoded.length + (deferred == null ? 0 : deferred.deferredBytes());
        if (size > changeBytesMax) {
            throw new IllegalArgumentException(
                    "a change of " + size + " bytes is larger than one may be, " + changeBytesMax);
        }
        synchronized (this) {
            kept.add(at, encoded, deferred);
            bytes += kept.bytes(kept.size() - 1) + OVERHEAD_BYTES;
            trim();
        }
    }

    /**
     * The whole of a deferred change. Empty if that needs the disk: the reader is called once the
     * history has the whole change instead, or has dropped it. Thread-safe.
     */
    Optional<R> whole(KeptChange<R> change) {
        DeferredChange<R> deferred = change.deferred();
        try {
            if (deferred.isInMemory()) return Optional.of(deferred.whole());
        } catch (StateUnavailable e) {
            LOG.debug("a snapshot may have completed the change at {} meanwhile", change.at(), e);
        }
        if (change.startLoading()) {
            deferred.threads()
                    .execute(
                            () -> {
                                complete(change);
                                reader.run();
                            });
        }
        return Optional.empty();
    }

    /**
     * Computes the deferred changes up to that entry, before its snapshot replaces the files that
     * they need. It starts with the newest, and the limit drops the rest. Thread-safe, and blocks.
     */
    void completeUpTo(Index last) {
        List<KeptChange<R>> deferred;
        synchronized (this) {
            deferred =
                    IntStream.range(0, positionOf(last.next()))
                            .mapToObj(kept::deferred)
                            .filter(Objects::nonNull)
                            .toList();
        }
        for (int i = deferred.size() - 1; i >= 0; i--) complete(deferred.get(i));
    }

    private void complete(KeptChange<R> change) {
        if (!isKept(change)) return;
        Index index = change.at().index();
        try {
            byte[] encoded = codec.encodeReply(change.deferred().whole());
            synchronized (this) {
                if (!isKept(change)) return;
                int position = positionOf(index);
                bytes += encoded.length - kept.bytes(position);
                kept.complete(position, encoded);
                trim();
            }
        } catch (RuntimeException e) {
            synchronized (this) {
                if (!isKept(change)) return;
                purge(index);
            }
            LOG.warn("the change at {} cannot be read; watches have to start again", index, e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // after a restart, another change may have the index
    private synchronized boolean isKept(KeptChange<R> change) {
        int position = positionOf(change.at().index());
        return position < kept.size() && kept.deferred(position) == change;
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
