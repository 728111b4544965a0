package io.ringfence.machines;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Reservation;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampReply.Taken;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** The state machine of {@link TimestampOracle}. */
final class TimestampMachine implements StateMachine<Long, TimestampCommand, TimestampReply> {
    @Override
    public Long empty() {
        return 0L;
    }

    @Override
    public Codec<TimestampCommand, TimestampReply> codec() {
        return TimestampOracle.codec();
    }

    @Override
    public SnapshotCodec<Long> snapshots() {
        return new Snapshots();
    }

    @Override
    public Applied<Long, TimestampReply> apply(
            Long state, Context context, TimestampCommand command) {
        if (!(command instanceof Take take)) throw new AssertionError("no rule for " + command);
        long first = Math.max(state, micros(context.timeMillis()));
        long next = Math.addExact(first, take.count());
        return new Applied<>(next, new Taken(first, take.count()));
    }

    static long micros(long millis) {
        return Math.multiplyExact(millis, 1_000L);
    }

    @Override
    public TimestampReply query(Long state, TimestampCommand query) {
        throw new IllegalArgumentException(
                "only a leader gives timestamps: ask for them linearizably, or submit the command");
    }

    @Override
    public boolean mayGrow(TimestampCommand command) {
        return false;
    }

    @Override
    public Optional<Reservation<Long, TimestampCommand, TimestampReply>> reservation(
            Duration ahead) {
        return Optional.of(TimestampWindow.none(ahead));
    }

    private static final class Snapshots implements SnapshotCodec<Long> {
        @Override
        public Iterator<byte[]> encode(Long state) {
            return List.of(TimestampCodec.kept(state).toByteArray()).iterator();
        }

        @Override
        public Long decode(Iterator<byte[]> records) {
            return TimestampCodec.next(records.next());
        }
    }
}
