package io.ringfence.internal.replica;

import io.ringfence.api.Change;
import io.ringfence.api.Codec;
import io.ringfence.api.internal.codec.DataFormat;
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
 * The changes of the last commands on one replica, as many as fit into its limit. One thread
 * writes. Readers on other threads each have a position, and are told when they have fallen behind.
 */
public final class ChangeHistory<R> {
    /** Roughly what a change that was read takes in memory beside its own bytes. */
    static final int OVERHEAD_BYTES = 256;

    /** Read at once, so that the replica's thread waits for no long search. */
    static final int READ_MAX = 256;

    /**
     * Some that are there.
     *
     * @param first those from there on are kept
     * @param changes in order, from the index that was asked for on
     * @param next from where to read on
     */
    record Section<R>(Index first, List<KeptChange<R>> changes, Index next) {}

    private final int changeBytesMax;
    private final LongSupplier bytesMax;

    private final ChangeRing<R> kept;

    private volatile int format = DataFormat.FIRST;
    private volatile Codec<?, R> codec;

    private volatile Runnable reader = () -> {};
    private Index first = Index.of(1);
    private Index reached = Index.ZERO;
    private long bytes;

    /**
     * @param changeBytesMax of one change
     * @param bytesMax of all that are kept; may change
     */
    public ChangeHistory(Codec<?, R> codec, int changeBytesMax, LongSupplier bytesMax) {
        this.codec = codec;
        this.kept = new ChangeRing<>(codec);
        this.changeBytesMax = changeBytesMax;
        this.bytesMax = bytesMax;
    }

    /** From now on changes are encoded in that data format, by that codec. */
    synchronized void use(int format, Codec<?, R> codec) {
        kept.use(codec);
        this.codec = codec;
        this.format = format;
    }

    /** The active data format. On any thread. */
    int format() {
        return format;
    }

    /** The largest size of a change, and of all changes in one answer. */
    int changeBytesMax() {
        return changeBytesMax;
    }

    /** On any thread. */
    Change<R> decoded(KeptChange<R> change) {
        return change.change();
    }

    /** On any thread. */
    Change<Payload> encoded(Change<R> change) {
        return new Change<>(change.at(), Payload.wrap(codec.encodeReply(change.what())));
    }

    /** Called on the replica's thread when changes were added or removed. Must not block. */
    public void reader(Runnable now) {
        reader = now;
    }

    /** The state is that after this entry, from wherever it came: nothing before is known. */
    void begin(EntryId after) {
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
     * @param failed gets what the state machine or its codec threw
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
            kept.add(at, change, encoded);
            bytes += size + OVERHEAD_BYTES;
            long limit = bytesMax.getAsLong();
            while (bytes > limit) forgetOldest();
        }
    }

    private void forgetOldest() {
        bytes -= kept.bytes(0) + OVERHEAD_BYTES;
        first = Index.of(kept.index(0) + 1);
        kept.removeOldest();
    }

    /** All up to this entry may be read. */
    void reach(EntryId applied) {
        synchronized (this) {
            reached = applied.index();
        }
        reader.run();
    }

    /** Those from that index on, or the first of them. */
    synchronized Section<R> read(Index from) {
        Index end = reached.next().max(from);
        int begin = place(from);
        int behind = place(end);
        int count = Math.min(behind - begin, READ_MAX);
        Index next = begin + count < behind ? Index.of(kept.index(begin + count)) : end;
        return new Section<>(
                first, IntStream.range(begin, begin + count).mapToObj(kept::get).toList(), next);
    }

    /** Of the first change with that index or a later one; behind the last if there is none. */
    private int place(Index index) {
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
