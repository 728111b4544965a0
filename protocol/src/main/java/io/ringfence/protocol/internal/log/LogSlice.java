package io.ringfence.protocol.internal.log;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.RandomAccess;

/** Consecutive entries of a log, as an immutable list. Each is decoded when it is read. */
public final class LogSlice extends AbstractList<Entry> implements RandomAccess {
    private final Log log;
    private final int first;
    private final int size;

    /** {@code first} is the position of the first entry in the log, from 0. */
    LogSlice(Log log, int first, int size) {
        this.log = log;
        this.first = first;
        this.size = size;
    }

    /** Like {@link List#copyOf}, but does not decode a slice. */
    public static List<Entry> copyOf(List<Entry> entries) {
        return entries instanceof LogSlice ? entries : List.copyOf(entries);
    }

    /** The log, if these are all of its entries. */
    Optional<Log> wholeLog() {
        return size == log.size() ? Optional.of(log) : Optional.empty();
    }

    @Override
    public Entry get(int position) {
        return log.at(first + Objects.checkIndex(position, size));
    }

    @Override
    public int size() {
        return size;
    }
}
