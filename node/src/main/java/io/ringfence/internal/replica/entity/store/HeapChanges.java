package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Cursor;
import io.ringfence.internal.replica.entity.levels.OrderedChanges;
import io.ringfence.internal.replica.entity.levels.Run;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** The changes of a state after some count, in the order of the log. Not thread-safe. */
final class HeapChanges implements OrderedChanges {
    private final List<byte[]> chunks = new ArrayList<>();
    private final SpliceChains chains;
    private final long[] addresses;
    private final Cursor cursor = new Cursor();

    HeapChanges(SpliceChains chains, long count) {
        this.chains = chains;
        List<ChangeLayer> oldestFirst = new ArrayList<>(chains.layers());
        Collections.reverse(oldestFirst);
        this.addresses =
                oldestFirst.stream().flatMapToLong(layer -> layer.export(count, chunks)).toArray();
    }

    private Cursor at(int number) {
        ChangeLog.open(cursor, chunks, addresses[number]);
        return cursor;
    }

    @Override
    public int size() {
        return addresses.length;
    }

    @Override
    public int bytes(int number) {
        return at(number).size();
    }

    @Override
    public int freedBytes(int number) {
        return ChangeLog.freedBytes(addresses[number]);
    }

    /** Such a change has an empty key. */
    @Override
    public int lastFullMerge() {
        int number = addresses.length - 1;
        while (number >= 0 && at(number).keyLength() > 0) number--;
        return number;
    }

    @Override
    public Run sorted(int from, int to) {
        return chains.folded(new SortedChanges(chunks, Arrays.copyOfRange(addresses, from, to)));
    }

    /** The newest change of each key, which may be a splice. */
    SortedChanges sorted() {
        return new SortedChanges(chunks, addresses.clone());
    }
}
