package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.store.ChangeLog.Change;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The changes after the count {@code from}: the first {@code length} of a log, and then those of
 * the last decision. They stay out of the shared log, because a leader may still reject that
 * decision. Immutable.
 *
 * @param bytes an estimate of what they take in the heap
 */
record ChangeLayer(long from, ChangeLog log, int length, List<Change> last, long bytes) {
    /** What a change takes in the heap besides its key and its value. */
    private static final int OVERHEAD_BYTES = 48;

    static ChangeLayer after(long count) {
        return new ChangeLayer(count, new ChangeLog(), 0, List.of(), 0);
    }

    ChangeLayer with(List<Change> changes) {
        long more = bytes + bytesOf(changes);
        return new ChangeLayer(from, withLast(log, length), length + last.size(), changes, more);
    }

    static int bytesOf(List<Change> changes) {
        int bytes = 0;
        for (int i = 0; i < changes.size(); i++) {
            bytes += OVERHEAD_BYTES + changes.get(i).key().length + changes.get(i).value().length;
        }
        return bytes;
    }

    /** Whether that layer of the same log has the same changes. */
    boolean isSame(ChangeLayer other) {
        return length == other.length
                && last.size() == other.last.size()
                && IntStream.range(0, last.size())
                        .allMatch(i -> last.get(i).isSame(other.last.get(i)));
    }

    private ChangeLog withLast(ChangeLog earlier, int count) {
        ChangeLog all = earlier;
        for (int i = 0; i < last.size(); i++) all = all.with(count + i, last.get(i));
        return all;
    }

    int size() {
        return length + last.size();
    }

    /** The newest change with that key; null if there is none. */
    Change get(byte[] key, long hash) {
        for (int i = last.size() - 1; i >= 0; i--) {
            if (Arrays.equals(key, last.get(i).key())) return last.get(i);
        }
        return log.get(length, key, hash);
    }

    /**
     * The key's newest whole value among that many first changes; null if there is none. Adds the
     * splices after that value to the list, the newest first.
     */
    byte[] chain(int first, byte[] key, long hash, List<Splice> splices) {
        for (int i = first - length - 1; i >= 0; i--) {
            Change change = last.get(i);
            if (!Arrays.equals(key, change.key())) continue;
            if (!change.isSplice()) return change.value();
            splices.add(new Splice(change.value()));
        }
        return log.chain(Math.min(first, length), key, hash, splices);
    }

    /** Those after that count: see {@link ChangeLog#export}. */
    LongStream export(long count, List<byte[]> chunks) {
        int skipped = (int) Math.min(length + last.size(), Math.max(0, count - from));
        return LongStream.concat(
                log.export(Math.min(skipped, length), length, chunks),
                withLast(new ChangeLog(), 0)
                        .export(Math.max(0, skipped - length), last.size(), chunks));
    }

    /** A few runs, of which the newest comes first. */
    List<SortedChanges> sorted() {
        ChangeLog.Sorted most = log.sorted(length);
        List<byte[]> chunks = new ArrayList<>();
        long[] rest = export(from + (most == null ? 0 : most.to()), chunks).toArray();
        List<SortedChanges> runs = new ArrayList<>(List.of(new SortedChanges(chunks, rest)));
        for (; most != null; most = most.earlier()) runs.add(most.changes());
        return runs;
    }
}
