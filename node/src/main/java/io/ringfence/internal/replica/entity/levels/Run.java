package io.ringfence.internal.replica.entity.levels;

import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Entries in the order of their keys, each key once. Not thread-safe. */
public interface Run {
    /** The next entry, which is valid until {@link #skip}; null after the last. It may block. */
    Cursor peek();

    /** Passes the entry that {@link #peek} has returned. It never blocks. */
    void skip();

    /** The value of the next entry if that has the key; otherwise null. */
    default byte[] valueOf(byte[] key) {
        Cursor next = peek();
        return next != null && next.compareKey(key) == 0 ? next.value() : null;
    }

    /** The remaining entries of this run that meet the condition. */
    default Run filter(Predicate<Cursor> wanted) {
        Run all = this;
        return new Run() {
            private Cursor next;

            @Override
            public Cursor peek() {
                while (next == null) {
                    Cursor each = all.peek();
                    if (each == null) return null;
                    if (wanted.test(each)) next = each;
                    else all.skip();
                }
                return next;
            }

            @Override
            public void skip() {
                next = null;
                all.skip();
            }
        };
    }

    /** Converts the remaining entries, until one does not meet the condition. */
    default <T> Stream<T> stream(Predicate<Cursor> wanted, Function<Cursor, T> convert) {
        Supplier<T> next =
                () -> {
                    if (peek() == null || !wanted.test(peek())) return null;
                    T value = convert.apply(peek());
                    skip();
                    return value;
                };
        return Stream.generate(next).takeWhile(Objects::nonNull);
    }

    default Run withoutDeletions() {
        return filter(each -> !each.isDeletion());
    }
}
