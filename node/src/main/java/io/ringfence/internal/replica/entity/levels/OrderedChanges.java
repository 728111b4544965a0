package io.ringfence.internal.replica.entity.levels;

/** The changes that follow a {@link SegmentLayout}, numbered from 0 in the order of the log. */
public interface OrderedChanges {
    int size();

    /** The size of a change as an entry. */
    int bytes(int number);

    /** The size of what the change has deleted, or of what it has cut from its value. */
    int freedBytes(int number);

    /** The last change that merges all levels, and has no entry of its own; -1 if there is none. */
    int lastFullMerge();

    /** The newest entry of each key among the changes from one number to before another. */
    Run sorted(int from, int to);
}
