package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.type.TypeReference;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Types as applications write them. */
public final class Samples {
    /** JDK 17 prints it as 1.9999999999999998E23, and later ones as 2.0E23. */
    static final double TWO_E23 = Double.parseDouble("2e23");

    private Samples() {}

    record GuestId(String name) implements Comparable<GuestId> {
        @Override
        public int compareTo(GuestId other) {
            return name.compareTo(other.name);
        }
    }

    record Seat(int row, String name) {}

    public enum Color {
        RED,
        GREEN
    }

    public enum Operator {
        PLUS {
            @Override
            int apply(int a, int b) {
                return a + b;
            }
        },
        MINUS {
            @Override
            int apply(int a, int b) {
                return a - b;
            }
        };

        abstract int apply(int a, int b);
    }

    /** What Kotlin compiles a data class to. */
    public static final class Guest {
        private final String name;
        private final long visits;
        private final List<String> wishes;

        Guest(String name, long visits, List<String> wishes) {
            this.name = name;
            this.visits = visits;
            this.wishes = wishes;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Guest that && toString().equals(that.toString());
        }

        @Override
        public int hashCode() {
            return toString().hashCode();
        }

        @Override
        public String toString() {
            return "Guest(name=" + name + ", visits=" + visits + ", wishes=" + wishes + ")";
        }
    }

    /** What Kotlin compiles an object to. */
    static final class Closed implements Shape {
        static final Closed INSTANCE = new Closed();

        private Closed() {}
    }

    public static final class Account {
        public int quota = 10;
        boolean open = true;
        String plan = "free";
        List<String> roles = List.of("user");
        List<String> notes;
    }

    public sealed interface Shape permits Circle, Square, Closed {}

    record Circle(int size) implements Shape {}

    record Square(int size) implements Shape {}

    public record Box<T>(T value) {}

    public record Pair<A, B>(A first, B second) {}

    sealed interface Either<A, B> {}

    record Left<A, B>(A value) implements Either<A, B> {}

    record Right<A, B>(B value) implements Either<A, B> {}

    public sealed interface Cancellation {}

    sealed interface Hold extends Cancellation {
        record Cancelled(long id) implements Hold {}
    }

    sealed interface Booking extends Cancellation {
        record Cancelled(long id) implements Booking {}
    }

    public static <T> JsonType<T> json(TypeReference<T> type) {
        return JsonType.of(JsonMappers.PLAIN, JsonForm.WITHOUT_EMPTY, type.getType());
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8).replace('"', '\'');
    }

    static byte[] bytes(String json) {
        return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }
}
