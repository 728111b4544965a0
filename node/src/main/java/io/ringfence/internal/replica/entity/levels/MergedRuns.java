package io.ringfence.internal.replica.entity.levels;

import java.util.List;

/** The newest entry of each key among several runs. */
public final class MergedRuns implements Run {
    /** More runs are merged as a tree. */
    private static final int FAN_IN = 6;

    private final Run[] runs;

    /** The run of the next entry; -1 until it is known. */
    private int current = -1;

    /** A bit for each older run that has the key of the next entry too. */
    private long superseded;

    private MergedRuns(List<Run> runs) {
        this.runs = runs.toArray(Run[]::new);
    }

    /** The newest run comes first. */
    public static Run of(List<Run> runs) {
        if (runs.size() <= FAN_IN) return runs.size() == 1 ? runs.get(0) : new MergedRuns(runs);
        int half = runs.size() / 2;
        return of(List.of(of(runs.subList(0, half)), of(runs.subList(half, runs.size()))));
    }

    @Override
    public Cursor peek() {
        if (current >= 0) return runs[current].peek();
        Cursor least = null;
        int found = -1;
        for (int i = 0; i < runs.length; i++) {
            Cursor next = runs[i].peek();
            if (next == null) continue;
            int order = least == null ? -1 : next.compareKey(least);
            if (order == 0) superseded |= 1L << i;
            if (order >= 0) continue;
            least = next;
            found = i;
            superseded = 0;
        }
        current = found;
        return least;
    }

    @Override
    public void skip() {
        runs[current].skip();
        for (; superseded != 0; superseded &= superseded - 1) {
            runs[Long.numberOfTrailingZeros(superseded)].skip();
        }
        current = -1;
    }
}
