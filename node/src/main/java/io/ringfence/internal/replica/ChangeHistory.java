package io.ringfence.internal.replica;

import io.ringfence.api.Change;
import io.ringfence.api.Codec;
import io.ringfence.api.internal.codec.DataFormat;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The changes of the last commands on one replica, as many as fit into its limit. One thread
 * writes. Readers on other threads each have a position, and are told when they have fallen behind.
 */
public final class ChangeHistory<R> {
    /** Roughly what a change takes in memory beside its own bytes. */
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

    /** In the order of their indexes, from {@link #oldest} on. */
    private final List<KeptChange<R>> kept = new ArrayList<>();

    private volatile int format = DataFormat.FIRST;
    private volatile Codec<?, R> codec;
    private int oldest;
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
        this.changeBytesMax = changeBytesMax;
        this.bytesMax = bytesMax;
    }

    /** From now on changes are encoded in that data format, by that codec. */
    void use(int format, Codec<?, R> codec) {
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
        oldest = 0;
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
            change.get().ifPresent(what -> add(new Change<>(at, what)));
        } catch (Throwable e) {
            failed.accept(e);
            synchronized (this) {
                forgetUpTo(at.index());
            }
        }
    }

    private void add(Change<R> change) {
        byte[] encoded = codec.encodeReply(change.what());
        int size = encoded.length;
        if (size > changeBytesMax) {
            throw new IllegalArgumentException(
                    "a change of " + size + " bytes is larger than one may be, " + changeBytesMax);
        }
        synchronized (this) {
            kept.add(new KeptChange<>(change, encoded, codec));
            bytes += size + OVERHEAD_BYTES;
            long limit = bytesMax.getAsLong();
            while (bytes > limit) forgetOldest();
        }
    }

    private void forgetOldest() {
        KeptChange<R> forgotten = kept.set(oldest++, null);
        bytes -= forgotten.bytes() + OVERHEAD_BYTES;
        first = Index.of(forgotten.index() + 1);
        if (oldest > kept.size() / 2) {
            kept.subList(0, oldest).clear();
            oldest = 0;
        }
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
        Index next = begin + count < behind ? Index.of(kept.get(begin + count).index()) : end;
        return new Section<>(first, List.copyOf(kept.subList(begin, begin + count)), next);
    }

    /** Of the first change with that index or a later one; behind the last if there is none. */
    private int place(Index index) {
        int low = oldest;
        int high = kept.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (kept.get(middle).index() < index.value()) low = middle + 1;
            else high = middle;
        }
        return low;
    }
}
