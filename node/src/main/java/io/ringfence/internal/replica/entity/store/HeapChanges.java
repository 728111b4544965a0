package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Cursor;
import io.ringfence.internal.replica.entity.levels.OrderedChanges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** The changes of a state after some count, in the order of the log. Not thread-safe. */
final class HeapChanges implements OrderedChanges {
    private final List<byte[]> chunks = new ArrayList<>();
    private final long[] addresses;
    private final Cursor cursor = new Cursor();

    /** The newest layer comes first. */
    HeapChanges(List<ChangeLayer> layers, long count) {
        List<ChangeLayer> oldestFirst = new ArrayList<>(layers);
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
    public SortedChanges sorted(int from, int to) {
        return new SortedChanges(chunks, Arrays.copyOfRange(addresses, from, to));
    }
}
