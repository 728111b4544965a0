package io.ringfence.internal.replica.entity.store;

/**
 * A layer of changes that has ended at the count {@code to}. Later states share it, and so do a
 * leader and its replica, which derive their states independently. Thread-safe.
 */
final class SharedLayer {
    /** The layer, and the empty one with which every state continues. */
    private record Content(ChangeLayer changes, ChangeLayer next) {}

    private final long to;

    /** Null once a table has the changes. */
    private volatile Content content;

    SharedLayer(ChangeLayer changes, long to) {
        this.content = new Content(changes, ChangeLayer.after(to));
        this.to = to;
    }

    long to() {
        return to;
    }

    /** Null once a table has them. */
    ChangeLayer changes() {
        Content now = content;
        return now == null ? null : now.changes();
    }

    /** The empty layer after this one, if this one has those changes; otherwise null. */
    ChangeLayer after(ChangeLayer changes) {
        Content now = content;
        return now != null && now.changes().isSame(changes) ? now.next() : null;
    }

    void release() {
        content = null;
    }
}
