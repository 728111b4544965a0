package io.ringfence.internal.replica.table;

/**
 * How far a partition has compared its entities with the table. A round first sweeps the rows, and
 * deletes those without an entity. It then reads the entities, and writes the rows that differ.
 *
 * @param after the last key that this part of the round has passed, as a column has it
 * @param again whether another round follows, because keys that this one had passed may be stale
 * @param rewrites whether the handler also gets the rows that do not differ
 * @param converts whether its only reason is that other code has written rows
 * @param missedIndex the table may lack the entries up to this one; 0 if it lacks none
 * @param missedMillis rows up to this time may be stale; 0 if the table only lacks rows
 * @param compared how many rows and entities all rounds have compared
 */
record Refill(
        boolean sweeps,
        String after,
        boolean again,
        boolean rewrites,
        boolean converts,
        long missedIndex,
        long missedMillis,
        long compared) {
    /** Compares a table that is expected to be complete. */
    static final Refill CHECK = new Refill(true, "", false, false, false, 0, 0, 0);

    /** Compares a table that has all decisions, so it needs no sweep. */
    static final Refill CONVERSION = new Refill(false, "", false, false, true, 0, 0, 0);

    /**
     * Adds a reason. A running round goes on, because a slow database would never reach the last
     * keys if each gap started from the first.
     */
    Refill and(boolean all, long index, long millis) {
        return new Refill(
                sweeps,
                after,
                again || !sweeps || !after.isEmpty(),
                rewrites || all,
                false,
                Math.max(missedIndex, index),
                Math.max(missedMillis, millis),
                compared);
    }

    /**
     * The refill after a page; null after the last one.
     *
     * @param last the page's last key, as a column has it; null if no keys follow
     */
    Refill afterPage(String last, int count) {
        if (last == null && !sweeps && !again) return null;
        boolean endsRound = last == null && !sweeps;
        return new Refill(
                last == null ? !sweeps : sweeps,
                last == null ? "" : last,
                again && !endsRound,
                rewrites,
                converts,
                missedIndex,
                missedMillis,
                compared + count);
    }

    /**
     * Whether a row that differs has missed a decision, rather than being new or of another
     * release. That includes a mere check: a frozen group may decide messages after its table's
     * last write.
     */
    boolean findsChanges() {
        return missedMillis > 0 || (missedIndex == 0 && !rewrites && !converts);
    }

    /**
     * Whether the table may not have that entity's current state.
     *
     * @param changedMillis of its row; 0 if that is unknown, and -1 without a row
     */
    boolean doubts(String key, long changedMillis) {
        boolean passed = !sweeps && !again && key.compareTo(SqlText.keyOf(after)) <= 0;
        if (missedIndex == 0 || passed) return false;
        return changedMillis < 0 || (missedMillis > 0 && changedMillis <= missedMillis);
    }
}
