package io.ringfence.internal.replica.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringfence.Counter;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventCodec;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Reservation;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Counters of both kinds, each of whose methods a test can make throw or return null. */
final class Faults {
    private final Map<String, Optional<Throwable>> faults = new HashMap<>();

    /** Like Kotlin's {@code NotImplementedError}. */
    static final class NotImplemented extends Error {
        private static final long serialVersionUID = 1L;
    }

    /** An exception that cannot describe itself. */
    static final class WithoutMessage extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new AssertionError("no message");
        }
    }

    /** What a state machine throws on every replica alike. */
    static Stream<Throwable> deterministic() {
        return Stream.of(
                new IOException("undeclared"),
                new Throwable("neither an exception nor an error"),
                new NullPointerException("x is null"),
                new AssertionError("cannot happen"),
                new NotImplemented(),
                new WithoutMessage());
    }

    /** What one JVM may throw where another does not. */
    static Stream<Throwable> ofOneJvm() {
        return Stream.of(
                new StackOverflowError(),
                new OutOfMemoryError("Java heap space"),
                new NoClassDefFoundError("shop/Price"),
                new ExceptionInInitializerError("no such file"),
                new InternalError("a fault occurred"));
    }

    static Stream<Throwable> all() {
        return Stream.concat(deterministic(), ofOneJvm());
    }

    void throwIn(String method, Throwable thrown) {
        faults.put(method, Optional.of(thrown));
    }

    void returnNullFrom(String method) {
        faults.put(method, Optional.empty());
    }

    void clear() {
        faults.clear();
    }

    @SuppressWarnings(
            "unchecked") // throws a checked exception without declaring it, as Kotlin does
    private <T, X extends Throwable> T result(String method, T usual) throws X {
        if (!faults.containsKey(method)) return usual;
        if (faults.get(method).isEmpty()) return null;
        throw (X) faults.get(method).get();
    }

    StateMachine<Long, String, Long> commands() {
        return new Commands();
    }

    EventSourced<Long, String, Long, Long> events() {
        return new Events();
    }

    private Function<Long, Optional<Long>> watching() {
        return result("watched", change -> result("watch function", Optional.of(change)));
    }

    private final class Commands implements StateMachine<Long, String, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Applied<Long, Long> apply(Long state, Context context, String command) {
            Long sum = state + Long.parseLong(command);
            return result("apply", new Applied<>(result("state", sum), result("reply", sum)));
        }

        @Override
        public Long query(Long state, String query) {
            return result("query", state);
        }

        @Override
        public Optional<Reservation<Long, String, Long>> reservation(Duration ahead) {
            return result("reservation", Optional.of(new Tickets(0)));
        }

        @Override
        public Optional<Long> change(
                Long before, Context context, String command, Applied<Long, Long> applied) {
            return result("change", Optional.ofNullable(applied.state()));
        }

        @Override
        public Function<Long, Optional<Long>> watched(String query) {
            return watching();
        }

        @Override
        public Codec<String, Long> codec() {
            return new Text();
        }

        @Override
        public SnapshotCodec<Long> snapshots() {
            return new Counter().snapshots();
        }
    }

    private final class Tickets implements Reservation<Long, String, Long> {
        private final long reserved;

        Tickets(long reserved) {
            this.reserved = reserved;
        }

        @Override
        public Optional<Use<Long, String, Long>> use(Long state, long timeMillis, String query) {
            Optional<Long> reply = Optional.of(reserved).filter(ticket -> ticket > 0);
            Optional<String> more = reply.isEmpty() ? Optional.of("1") : Optional.empty();
            return result("use", Optional.of(new Use<>(reply, this, more)));
        }

        @Override
        public Reservation<Long, String, Long> plus(Long more) {
            return result("plus", new Tickets(more));
        }
    }

    private final class Events implements EventSourced<Long, String, Long, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Long, Long> decide(Long state, Context context, String command) {
            long amount = Long.parseLong(command);
            return result("decide", Decision.persist(amount, result("reply", state + amount)));
        }

        @Override
        public Long apply(Long state, Long event) {
            return result("apply", state + event);
        }

        @Override
        public Long query(Long state, Context context, String query) {
            return result("query", state);
        }

        @Override
        public Optional<Long> change(Long before, Context context, List<Long> events, Long after) {
            return result("change", Optional.of(after));
        }

        @Override
        public Codec<String, Long> codec() {
            return new Text();
        }

        @Override
        public EventCodec<Long> events() {
            return new Text();
        }

        @Override
        public SnapshotCodec<Long> snapshots() {
            return new Counter().snapshots();
        }
    }

    private final class Text implements Codec<String, Long>, EventCodec<Long> {
        @Override
        public byte[] encodeCommand(String command) {
            return result("encodeCommand", command.getBytes(UTF_8));
        }

        @Override
        public String decodeCommand(byte[] bytes) {
            return result("decodeCommand", new String(bytes, UTF_8));
        }

        @Override
        public byte[] encodeReply(Long reply) {
            return result("encodeReply", String.valueOf(reply).getBytes(UTF_8));
        }

        @Override
        public Long decodeReply(byte[] bytes) {
            return result("decodeReply", Long.valueOf(new String(bytes, UTF_8)));
        }

        @Override
        public byte[] encode(Long event) {
            return result("encode", event.toString().getBytes(UTF_8));
        }

        @Override
        public Long decode(byte[] bytes) {
            return result("decode", Long.valueOf(new String(bytes, UTF_8)));
        }
    }
}
