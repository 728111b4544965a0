package io.ringfence.http.internal.message;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the bytes that a server holds for its clients: bodies, and responses that were not sent
 * yet. Over the limit it evicts what has waited longest, which belongs to the slowest clients.
 * Thread-safe.
 */
public final class ClientMemory {
    /** Accounts for object overhead, so that many small responses count too. */
    private static final int OVERHEAD_BYTES = 1024;

    private final long bytesMax;

    /** Oldest first. */
    private final Set<Hold<?>> evictable = new LinkedHashSet<>();

    private long bytes;
    private long pinnedBytes;
    private long evictions;

    public ClientMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public synchronized long bytes() {
        return bytes;
    }

    public synchronized long evictions() {
        return evictions;
    }

    /**
     * Holds the content until it is released or evicted.
     *
     * @param evicted called at most once, on any thread; makes the owner drop the bytes
     */
    public <T> Hold<T> hold(T content, long size, Runnable evicted) {
        Hold<T> hold = new Hold<>(content, evicted);
        synchronized (this) {
            evictable.add(hold);
        }
        hold.grow(size + OVERHEAD_BYTES);
        return hold;
    }

    /** Never evicts the growing hold, so that a single response may exceed the limit. */
    private List<Hold<?>> evictFor(Hold<?> growing) {
        List<Hold<?>> evicted = new ArrayList<>();
        for (Iterator<Hold<?>> all = evictable.iterator(); bytes > bytesMax && all.hasNext(); ) {
            Hold<?> oldest = all.next();
            if (oldest == growing) continue;
            all.remove();
            oldest.free();
            evicted.add(oldest);
            evictions++;
        }
        return evicted;
    }

    /** A reservation of memory for one client. */
    public final class Hold<T> {
        private final Runnable evicted;
        private Optional<T> content;
        private long size;
        private boolean pinned;
        private boolean freed;

        private Hold(T content, Runnable evicted) {
            this.content = Optional.of(content);
            this.evicted = evicted;
        }

        /** Empty after an eviction or the release. */
        public Optional<T> content() {
            synchronized (ClientMemory.this) {
                return content;
            }
        }

        /** Returns the content and drops the reference to it. Its bytes still count. */
        public Optional<T> take() {
            synchronized (ClientMemory.this) {
                Optional<T> taken = content;
                content = Optional.empty();
                return taken;
            }
        }

        public void grow(long more) {
            List<Hold<?>> others;
            synchronized (ClientMemory.this) {
                if (freed) return;
                size += more;
                bytes += more;
                if (bytes <= bytesMax) return;
                others = evictFor(this);
            }
            others.forEach(other -> other.evicted.run());
        }

        /**
         * Exempts a command from eviction, because the group keeps it until its outcome. Returns
         * false if the hold was already freed, or if pinned holds would exceed half of the limit.
         */
        public boolean pin() {
            synchronized (ClientMemory.this) {
                if (freed || (pinnedBytes > 0 && pinnedBytes + size > bytesMax / 2)) return false;
                evictable.remove(this);
                pinned = true;
                pinnedBytes += size;
                return true;
            }
        }

        /** Idempotent, and allowed after an eviction. */
        public void release() {
            synchronized (ClientMemory.this) {
                evictable.remove(this);
                free();
            }
        }

        private void free() {
            bytes -= size;
            if (pinned) pinnedBytes -= size;
            size = 0;
            freed = true;
            content = Optional.empty();
        }
    }
}
