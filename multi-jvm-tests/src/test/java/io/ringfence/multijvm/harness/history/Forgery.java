package io.ringfence.multijvm.harness.history;

import io.ringfence.multijvm.harness.history.Result.Found;
import io.ringfence.multijvm.harness.history.Result.Refused;
import io.ringfence.multijvm.harness.history.Result.Stored;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Ways to make a linearizable register history, with unique values, certainly invalid. */
public enum Forgery {
    /** A read returns a value that was overwritten before the read started. */
    STALE_READ {
        @Override
        public Optional<List<Operation>> of(List<Operation> right) {
            return last(right, o -> o.result() instanceof Found && !older(right, o).isEmpty())
                    .map(
                            read ->
                                    replaced(
                                            right,
                                            read,
                                            read.answering(foundIn(older(right, read)))));
        }
    },
    /** A read returns a value that was never written. */
    UNWRITTEN_VALUE {
        @Override
        public Optional<List<Operation>> of(List<Operation> right) {
            return last(right, o -> o.result() instanceof Found)
                    .map(o -> replaced(right, o, o.answering(new Found("?", version(o)))));
        }
    },
    /** A read returns a later version of a value that was written once. */
    DOUBLE_APPLY {
        @Override
        public Optional<List<Operation>> of(List<Operation> right) {
            return last(right, o -> o.result() instanceof Found f && isAcknowledged(right, f))
                    .map(o -> replaced(right, o, o.answering(again((Found) o.result()))));
        }
    },
    /** A read sees a write that is removed from the history. */
    REJECTED_WRITE_SEEN {
        @Override
        public Optional<List<Operation>> of(List<Operation> right) {
            return last(right, o -> o.result() instanceof Found f && isAcknowledged(right, f))
                    .map(o -> without(right, w -> w.result().equals(new Stored(version(o)))));
        }
    },
    /** A second client replaces the same version. */
    LOST_UPDATE {
        @Override
        public Optional<List<Operation>> of(List<Operation> right) {
            return last(right, Forgery::replacesAVersion)
                    .map(o -> with(right, o.answering(new Stored(Long.MAX_VALUE))));
        }
    },
    /** A write whose condition failed is reported as successful. */
    WRONG_VERSION {
        @Override
        public Optional<List<Operation>> of(List<Operation> right) {
            return last(right, o -> o.result() instanceof Refused && isOutdated(right, o))
                    .map(o -> replaced(right, o, o.answering(new Stored(Long.MAX_VALUE))));
        }
    };

    /** Empty if the history has no suitable operation. */
    public abstract Optional<List<Operation>> of(List<Operation> right);

    private static Optional<Operation> last(List<Operation> all, Predicate<Operation> wanted) {
        return IntStream.iterate(all.size() - 1, i -> i >= 0, i -> i - 1)
                .mapToObj(all::get)
                .filter(wanted)
                .findFirst();
    }

    private static List<Operation> replaced(List<Operation> all, Operation old, Operation now) {
        return all.stream().map(o -> o.equals(old) ? now : o).toList();
    }

    private static List<Operation> without(List<Operation> all, Predicate<Operation> unwanted) {
        return all.stream().filter(unwanted.negate()).toList();
    }

    private static List<Operation> with(List<Operation> all, Operation more) {
        List<Operation> together = new ArrayList<>(all);
        together.add(more);
        return together;
    }

    private static long version(Operation read) {
        return ((Found) read.result()).version();
    }

    private static Found again(Found found) {
        return new Found(found.value(), Long.MAX_VALUE);
    }

    private static Result foundIn(List<Operation> writes) {
        Operation write = writes.get(0);
        String value = ((Call.Put) write.call()).value();
        return new Found(value, ((Stored) write.result()).version());
    }

    private static boolean isAcknowledged(List<Operation> all, Found found) {
        return all.stream().anyMatch(o -> o.result().equals(new Stored(found.version())));
    }

    /** The writes that were overwritten before that operation was invoked, newest first. */
    private static List<Operation> older(List<Operation> all, Operation operation) {
        List<Operation> before =
                all.stream()
                        .filter(o -> o.result() instanceof Stored)
                        .filter(o -> o.returnedNanos() < operation.invokedNanos())
                        .sorted(Comparator.comparingLong(Forgery::stored).reversed())
                        .toList();
        return before.isEmpty() ? before : before.subList(1, before.size());
    }

    private static long stored(Operation write) {
        return ((Stored) write.result()).version();
    }

    private static boolean replacesAVersion(Operation operation) {
        return operation.result() instanceof Stored
                && operation.call() instanceof Call.Put put
                && put.guard().version() > Guard.ABSENT;
    }

    private static boolean isOutdated(List<Operation> all, Operation refused) {
        return refused.call() instanceof Call.Put put
                && older(all, refused).stream().anyMatch(o -> stored(o) == put.guard().version());
    }
}
