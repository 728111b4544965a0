package io.ringfence.multijvm.harness.history;

import io.ringfence.multijvm.harness.history.Result.Found;
import io.ringfence.multijvm.harness.history.Result.Refused;
import io.ringfence.multijvm.harness.history.Result.Stored;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** How a right history of a register, whose values are all different, is made wrong for certain. */
public enum Forgery {
    /** A read tells what was overwritten before it was asked. */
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
    /** A read tells what nobody wrote. */
    UNWRITTEN_VALUE {
        @Override
        public Optional<List<Operation>> of(List<Operation> right) {
            return last(right, o -> o.result() instanceof Found)
                    .map(o -> replaced(right, o, o.answering(new Found("?", version(o)))));
        }
    },
    /** A read tells a later version of what was written once. */
    DOUBLE_APPLY {
        @Override
        public Optional<List<Operation>> of(List<Operation> right) {
            return last(right, o -> o.result() instanceof Found f && isAcknowledged(right, f))
                    .map(o -> replaced(right, o, o.answering(again((Found) o.result()))));
        }
    },
    /** What was read of it is there, and the write is not. */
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
    /** What was refused for its condition is told to be done. */
    WRONG_VERSION {
        @Override
        public Optional<List<Operation>> of(List<Operation> right) {
            return last(right, o -> o.result() instanceof Refused && isOutdated(right, o))
                    .map(o -> replaced(right, o, o.answering(new Stored(Long.MAX_VALUE))));
        }
    };

    /** Empty when there is nothing in it to forge so. */
    public abstract Optional<List<Operation>> of(List<Operation> right);

    private static Optional<Operation> last(List<Operation> all, Predicate<Operation> wanted) {
        return all.stream().filter(wanted).reduce((one, next) -> next);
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

    /** Writes that another had replaced before that operation was invoked, the last first. */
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
