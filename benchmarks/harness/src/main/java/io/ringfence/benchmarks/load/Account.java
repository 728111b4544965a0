package io.ringfence.benchmarks.load;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The state of an entity in all systems. It keeps its newest postings, so its size is constant. */
public record Account(String number, Amount balance, List<Posting> postings) {
    public static final Account EMPTY =
            new Account("", new Amount(BigDecimal.ZERO, "EUR"), List.of());

    /** The average size of a posting as JSON. */
    private static final int POSTING_BYTES = 127;

    private static final Instant FIRST_BOOKING = Instant.parse("2026-01-01T00:00:00Z");
    private static final List<String> PURPOSES = List.of("rent", "salary", "groceries", "refund");

    public record Amount(BigDecimal value, String currency) {}

    public record Posting(String id, Instant booked, Amount amount, String purpose) {
        public static Posting random(RandomGenerator random) {
            return new Posting(
                    Long.toHexString(random.nextLong()),
                    FIRST_BOOKING.plusMillis(random.nextLong(1L << 35)),
                    new Amount(BigDecimal.valueOf(random.nextInt(-99_999, 100_000), 2), "EUR"),
                    PURPOSES.get(random.nextInt(PURPOSES.size())));
        }
    }

    /** An account with about that many bytes of JSON. Equal arguments give equal accounts. */
    public static Account opened(String number, int bytes) {
        RandomGenerator random = new SplittableRandom(number.hashCode());
        return new Account(
                number,
                EMPTY.balance,
                Stream.generate(() -> Posting.random(random))
                        .limit(Math.max(1, bytes / POSTING_BYTES))
                        .toList());
    }

    /** Adds the posting, and drops the oldest one. */
    public Account plus(Posting posting) {
        List<Posting> newest = new ArrayList<>(postings.subList(1, postings.size()));
        newest.add(posting);
        Amount sum = new Amount(balance.value.add(posting.amount.value), balance.currency);
        return new Account(number, sum, List.copyOf(newest));
    }
}
