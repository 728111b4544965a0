package io.ringfence;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A state machine for tests: a number that commands add to. It throws on a command that is not a
 * number. The command {@code error} halts a brittle counter, and adds nothing to another.
 *
 * @param reading applied to a state that was read from a snapshot
 * @param counting applied to each new sum
 */
public record Counter(boolean brittle, UnaryOperator<Long> reading, UnaryOperator<Long> counting)
        implements StateMachine<Long, String, Long> {
    /** What {@link #wrongAt} is off by. */
    public static final long ERROR = 1_000_000;

    public Counter() {
        this(false);
    }

    public Counter(boolean brittle) {
        this(brittle, UnaryOperator.identity());
    }

    public Counter(boolean brittle, UnaryOperator<Long> reading) {
        this(brittle, reading, UnaryOperator.identity());
    }

    /** A counter that diverges when it reaches that sum. */
    public static Counter wrongAt(long wrong) {
        return new Counter(
                false, UnaryOperator.identity(), sum -> sum == wrong ? sum + ERROR : sum);
    }

    @Override
    public Long empty() {
        return 0L;
    }

    @Override
    public Applied<Long, Long> apply(Long state, Context context, String command) {
        if (command.equals("error")) {
            if (brittle) throw new InternalError("the machine broke");
            return new Applied<>(state, state);
        }
        long sum = counting.apply(state + Long.parseLong(command));
        return new Applied<>(sum, sum);
    }

    @Override
    public Long query(Long state, String query) {
        if (!query.equals("get")) throw new IllegalArgumentException("no query: " + query);
        return state;
    }

    /** The sum in a reply. */
    @Override
    public Optional<Long> change(
            Long before, Context context, String command, Applied<Long, Long> applied) {
        return before.equals(applied.state()) ? Optional.empty() : Optional.of(applied.state());
    }

    /** The query {@code get} watches all sums, and a number watches its multiples. */
    @Override
    public Function<Long, Optional<Long>> watched(String query) {
        if (query.equals("get")) return Optional::of;
        long divisor = Long.parseLong(query);
        return sum -> Optional.of(sum).filter(s -> s % divisor == 0);
    }

    @Override
    public Codec<String, Long> codec() {
        return new Text();
    }

    @Override
    public SnapshotCodec<Long> snapshots() {
        return new Digits(reading);
    }

    /** One record for each digit, so that a snapshot has several. */
    private record Digits(UnaryOperator<Long> reading) implements SnapshotCodec<Long> {
        @Override
        public Iterator<byte[]> encode(Long state) {
            return Long.toString(state)
                    .chars()
                    .mapToObj(digit -> new byte[] {(byte) digit})
                    .iterator();
        }

        @Override
        public Long decode(Iterator<byte[]> records) {
            StringBuilder digits = new StringBuilder();
            records.forEachRemaining(record -> digits.append((char) record[0]));
            return reading.apply(Long.valueOf(digits.toString()));
        }
    }

    private static final class Text implements Codec<String, Long> {
        @Override
        public byte[] encodeCommand(String command) {
            return command.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public String decodeCommand(byte[] bytes) {
            return new String(bytes, StandardCharsets.UTF_8);
        }

        @Override
        public byte[] encodeReply(Long reply) {
            return encodeCommand(Long.toString(reply));
        }

        @Override
        public Long decodeReply(byte[] bytes) {
            return Long.valueOf(decodeCommand(bytes));
        }
    }
}
