package io.ringfence.multijvm.harness.history;

import io.ringfence.multijvm.harness.history.Call.Delete;
import io.ringfence.multijvm.harness.history.Call.Get;
import io.ringfence.multijvm.harness.history.Call.Put;
import io.ringfence.multijvm.harness.history.Register.Cell;
import io.ringfence.multijvm.harness.history.Result.Deleted;
import io.ringfence.multijvm.harness.history.Result.Found;
import io.ringfence.multijvm.harness.history.Result.Missing;
import io.ringfence.multijvm.harness.history.Result.Open;
import io.ringfence.multijvm.harness.history.Result.Refused;
import io.ringfence.multijvm.harness.history.Result.Stored;
import java.util.List;

/**
 * A key of the registry. Each successful write gives it a higher version than ever before, even
 * after a deletion.
 *
 * <p>The version of an open put is unknown, but {@link Sightings} lists the candidates. So every
 * state has an exact version and versions follow one another, which keeps the search narrow.
 */
public final class Register implements Model<Cell> {
    /**
     * @param value null when there is no such key
     * @param latest the version of the last put, deleted or not
     * @param owed whether an open deletion removed the key, and no operation has observed that yet
     */
    public record Cell(String value, long latest, boolean owed) {
        long version() {
            return value == null ? Guard.ABSENT : latest;
        }

        Cell seen() {
            return new Cell(value, latest, false);
        }

        @Override
        public String toString() {
            return value == null
                    ? "absent, after version " + latest
                    : "'" + value + "' of version " + latest;
        }
    }

    private final Sightings sightings;

    private Register(Sightings sightings) {
        this.sightings = sightings;
    }

    /**
     * @param operations all that happened to the key
     */
    public static Register of(List<Operation> operations) {
        return new Register(Sightings.in(operations));
    }

    @Override
    public Cell empty() {
        return new Cell(null, Guard.ABSENT, false);
    }

    @Override
    public List<Cell> after(Cell cell, Operation operation) {
        if (operation.call() instanceof Get) return afterGet(cell, operation.result());
        if (operation.call() instanceof Put put) return afterPut(cell, put, operation.result());
        if (operation.call() instanceof Delete d) return afterDelete(cell, d, operation.result());
        throw new IllegalArgumentException("not of a register: " + operation);
    }

    /** Values that were never read are interchangeable. */
    @Override
    public Object likeness(Operation open) {
        return open.call() instanceof Put put && !sightings.isRead(put.value())
                ? put.guard()
                : open.call();
    }

    /** A version never recurs, and a put cannot get a version below the latest. */
    @Override
    public boolean isSpent(Cell cell, Operation open) {
        Guard guard = Sightings.guard(open.call());
        if (guard.version() > Guard.ABSENT && guard.version() != cell.version()) {
            return guard.version() <= cell.latest();
        }
        return open.call() instanceof Put put && sightings.highestOf(put.value()) <= cell.latest();
    }

    private static List<Cell> afterGet(Cell cell, Result result) {
        boolean absent = cell.value() == null;
        Result right = absent ? new Missing() : new Found(cell.value(), cell.latest());
        return result.equals(right) ? List.of(cell.seen()) : List.of();
    }

    private List<Cell> afterPut(Cell cell, Put put, Result result) {
        if (!put.guard().holds(cell.version())) return refused(cell, result);
        // An unobserved deletion before an overwrite is redundant: the order without it was tried.
        if (cell.owed() && put.guard().equals(Guard.none())) return List.of();
        return versions(put, result).stream()
                .filter(version -> sightings.mayFollow(cell.latest(), version))
                .map(version -> new Cell(put.value(), version, false))
                .toList();
    }

    private List<Long> versions(Put put, Result result) {
        if (result instanceof Stored stored) return List.of(stored.version());
        return result instanceof Open ? sightings.versionsOf(put.value()) : List.of();
    }

    private static List<Cell> afterDelete(Cell cell, Delete delete, Result result) {
        if (!delete.guard().holds(cell.version())) return refused(cell, result);
        if (cell.value() == null) {
            return result.equals(new Missing()) ? List.of(cell.seen()) : List.of();
        }
        if (result.equals(new Deleted(cell.latest()))) {
            return List.of(new Cell(null, cell.latest(), false));
        }
        return result instanceof Open ? List.of(new Cell(null, cell.latest(), true)) : List.of();
    }

    private static List<Cell> refused(Cell cell, Result result) {
        return result.equals(new Refused(cell.version())) ? List.of(cell.seen()) : List.of();
    }
}
