package io.ringfence.api.internal.client;

import io.ringfence.api.Outcome;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;

/** How the requests that wait in an actor count towards a limit in bytes. */
public final class WaitingBytes {
    /** The limit for each group of a service, which has no budget: a twentieth of its heap. */
    public static final long SERVICE_BYTES_MAX = Runtime.getRuntime().maxMemory() / 20;

    private static final long PARTITION_BYTES_MIN = 512 << 10;

    /** Roughly the heap that a request takes beside its payload. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int SMALL_BYTES = 1_024;
    private static final long SMALL_RESERVE_BYTES = 512 << 10;

    /** The end of a reason, so that it passes through the nodes of earlier builds. */
    private static final String WAIT_HERE = " bytes wait here";

    private WaitingBytes() {}

    /** The limit for a client of a whole group. */
    public static long ofGroup() {
        return SERVICE_BYTES_MAX;
    }

    /** The partitions of a group divide its limit, because an outage may hit all of them. */
    static long ofPartition(int count) {
        return Math.max(PARTITION_BYTES_MIN, SERVICE_BYTES_MAX / count);
    }

    static long of(ClientRequest request) {
        return (long) OVERHEAD_BYTES + request.operation().sizeBytes();
    }

    public static long of(Payload payload) {
        return (long) OVERHEAD_BYTES + payload.size();
    }

    /**
     * Whether the request may join those that wait. One of any size fits below the limit. A few
     * small ones fit above it, so that large writes cannot shut out deletes, renewals and
     * operators.
     */
    public static boolean fits(Payload payload, long bytes, long bytesMax) {
        return bytes < bytesMax + (payload.size() <= SMALL_BYTES ? SMALL_RESERVE_BYTES : 0);
    }

    /** Whether the rejection is that of {@link #overloaded}. */
    static boolean isCauseOf(Rejection rejection) {
        return rejection.reason().endsWith(WAIT_HERE);
    }

    /** The outcome of a request for which there is no room. */
    public static <R> Outcome<R> overloaded(String what, int count, long bytes, long retryMillis) {
        String reason = "overloaded: " + count + " " + what + " with " + bytes + WAIT_HERE;
        return new Outcome.Rejected<>(new Rejection.Overloaded(retryMillis, reason, false));
    }
}
