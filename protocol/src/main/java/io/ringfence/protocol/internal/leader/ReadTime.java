package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Payload;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The replicated time and the steady time at which a read takes effect. */
public record ReadTime(long timeMillis, long steadyMillis) {
    /** Earlier than any entry. */
    public static final ReadTime ZERO = new ReadTime(0, 0);

    private static final int BYTES = 2 * Long.BYTES;

    public ReadTime plus(long elapsedMillis) {
        return new ReadTime(timeMillis + elapsedMillis, steadyMillis + elapsedMillis);
    }

    /** The result of a request for the commit index. */
    public Payload encode() {
        return Payload.wrap(
                ByteBuffer.allocate(BYTES).putLong(timeMillis).putLong(steadyMillis).array());
    }

    /** Empty for the result of an earlier build, which has no time. */
    public static Optional<ReadTime> decode(Payload result) {
        if (result.size() < BYTES) return Optional.empty();
        ByteBuffer bytes = result.buffer();
        return Optional.of(new ReadTime(bytes.getLong(), bytes.getLong()));
    }
}
