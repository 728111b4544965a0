package io.ringfence.internal.replica.memory;

import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.internal.replica.config.Settings.SizeSetting;
import io.ringfence.protocol.internal.session.EffectsLimits;
import io.ringfence.protocol.internal.values.LeaderSettings;
import java.util.function.IntSupplier;

/**
 * How many bytes each kind of buffer may hold (ADR 0063). A node has one budget, which its groups
 * divide equally. A limit falls when another group starts, so ask each time. Thread-safe, and
 * without locks or allocation.
 */
public final class MemoryBudget {
    private static final int STANDARD_PERCENT = 20;
    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;
    private static final int STANDARD_PENDING_BYTES = LeaderSettings.standard().pendingBytesMax();

    /** The kinds of buffers, each with its share, and with the least that lets a group work. */
    public enum Buffer {
        /** The entries that the replica and the leader keep in memory. */
        LOG(50, 0),
        /** The bodies and unsent responses of HTTP clients. The groups do not divide it. */
        HTTP(12, 8 * MIB),
        /** The undelivered events of all outboxes. */
        OUTBOXES(10, 512 * KIB),
        /** The changes from which watches resume. */
        WATCHES(8, MIB),
        /** The requests that wait in the router for their outcome. */
        REQUESTS(6, 512 * KIB),
        /** The commands that the leader has accepted, and that are not yet committed. */
        PENDING(6, 512 * KIB),
        /** The messages on their way to one other node. The groups do not divide it. */
        BACKLOG(4, Backlogs.BYTES_MIN),
        /** The appends and chunks that wait while the replica writes. */
        INBOX(2, 0),
        /** The queries that wait for the local replica. */
        READS(1, MIB),
        /** The watches that wait for a change. */
        WATCHERS(1, MIB);

        private final int percent;
        private final long bytesMin;

        Buffer(int percent, long bytesMin) {
            this.percent = percent;
            this.bytesMin = bytesMin;
        }

        public int percent() {
            return percent;
        }
    }

    private final long totalBytes;
    private final IntSupplier groups;

    /**
     * @param groups how many groups divide the budget; at least one
     */
    public MemoryBudget(long totalBytes, IntSupplier groups) {
        this.totalBytes = totalBytes;
        this.groups = groups;
    }

    /** The budget of the whole node. */
    public long totalBytes() {
        return totalBytes;
    }

    /** Whether the operator has asked for less than the default, so that no log may borrow. */
    boolean isLowered(long heapBytes) {
        return totalBytes < heapBytes / 100 * STANDARD_PERCENT;
    }

    /** How many groups divide the budget. */
    public int groups() {
        return groups.getAsInt();
    }

    /** The share of one group's buffer. */
    public long bytes(Buffer buffer) {
        long shareBytes = totalBytes * buffer.percent / 100;
        boolean divided = buffer != Buffer.HTTP && buffer != Buffer.BACKLOG;
        return Math.max(buffer.bytesMin, divided ? shareBytes / groups.getAsInt() : shareBytes);
    }

    /**
     * The limit for one group's timers, and again for the replies in its sessions. Both are part of
     * the state, so they take nothing from the buffers.
     */
    public long stateBytes() {
        return Math.max(4 * MIB, totalBytes / 2 / groups.getAsInt());
    }

    /** How much of one partition's entities may stay in the heap after a snapshot. */
    public long entityBytes() {
        return Math.max(256 * KIB, totalBytes / 8 / groups.getAsInt());
    }

    /** The limit of a buffer that also has a setting of its own. */
    public long bytes(Buffer buffer, SizeSetting setting) {
        return setting.raised() ? setting.bytes() : Math.min(setting.bytes(), bytes(buffer));
    }

    /** The limit for a group's changes. Unlike the others, that setting is for the whole node. */
    public long changeBytes(SizeSetting kept, int changeBytesMax, boolean givingBack) {
        long asked = kept.bytes() / groups.getAsInt();
        long limit = kept.raised() ? asked : Math.min(asked, bytes(Buffer.WATCHES));
        long largest = Math.min(asked, changeBytesMax + KIB);
        return Math.max(largest, givingBack ? limit / 2 : limit);
    }

    /** One outbox leaves a quarter of the share, so that it blocks no other outbox. */
    public EffectsLimits effects(SizeSetting outbox) {
        if (outbox.raised()) return new EffectsLimits(outbox.bytes(), Long.MAX_VALUE, stateBytes());
        long share = bytes(Buffer.OUTBOXES);
        return new EffectsLimits(Math.min(outbox.bytes(), share / 4 * 3), share, stateBytes());
    }

    /** The leader's settings, with the uncommitted bytes that this group may have now. */
    public LeaderSettings limit(LeaderSettings leader) {
        if (leader.pendingBytesMax() > STANDARD_PENDING_BYTES) return leader;
        long share = Math.max(bytes(Buffer.PENDING), leader.commandBytesMax());
        return new LeaderSettings(
                leader.electionTimeoutMillis(),
                leader.checkQuorumMillis(),
                leader.heartbeatMillis(),
                leader.retransmitMillis(),
                leader.backoffMillis(),
                leader.batchEntriesMax(),
                leader.batchBytesMax(),
                leader.windowMax(),
                leader.pendingEntriesMax(),
                (int) Math.min(leader.pendingBytesMax(), share),
                leader.commandBytesMax());
    }

    /** The limit for waiting requests. They must be able to fill a raised limit of the leader. */
    public long requestBytes(LeaderSettings leader) {
        boolean raised = leader.pendingBytesMax() > STANDARD_PENDING_BYTES;
        return Math.max(bytes(Buffer.REQUESTS), raised ? leader.pendingBytesMax() : 0);
    }

    /** The limit for a replica's inbox. A healthy leader sends a whole window without waiting. */
    public long inboxBytes(LeaderSettings leader) {
        return Math.max(bytes(Buffer.INBOX), (long) leader.windowMax() * leader.batchBytesMax());
    }
}
