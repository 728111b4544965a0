package io.ringfence.api.internal.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import io.ringfence.api.internal.codec.ReleaseTypesTest.Release;
import io.ringfence.internal.legacy.OldFormats;
import io.ringfence.protocol.internal.format.Feature;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The fields that are added to a class whose constructor rejects the samples. */
class ValidatingClassesTest {
    private static final byte[] STORED = "{\"iban\":\"DE89\",\"owner\":\"ann\"}".getBytes(UTF_8);

    @SuppressWarnings("TimeInStaticInitializer") // the mistake that a test looks for
    private static final Instant STARTED = Instant.now();

    private static final AtomicLong NUMBERS = new AtomicLong();

    private static void check(String iban) {
        if (!iban.matches("DE[0-9]+")) throw new IllegalArgumentException("invalid IBAN");
    }

    private static LocalDate today() {
        return LocalDate.now(ZoneOffset.UTC);
    }

    private static Release of(Class<?> type) {
        return new Release(JsonType.of(JsonMappers.PLAIN, JsonForm.WITHOUT_EMPTY, type), Set.of());
    }

    record Before(String iban, String owner) {
        Before {
            check(iban);
        }
    }

    record Drawn(String iban, String owner, String added) {
        Drawn {
            check(iban);
            if (added == null) added = "R-" + UUID.randomUUID();
        }
    }

    record Dated(String iban, String owner, LocalDate added) {
        Dated {
            check(iban);
            LocalDate due = today().plusDays(30);
            added = added == null ? due : added;
        }
    }

    record Supplied(String iban, String owner, Instant added) {
        Supplied {
            check(iban);
            added = requireNonNullElseGet(added, Instant::now);
        }
    }

    record Started(String iban, String owner, Instant added) {
        Started {
            check(iban);
            if (added == null) added = STARTED;
        }
    }

    static final class Created {
        final String iban;
        final String owner;
        final long added;

        @JsonCreator
        Created(
                @JsonProperty("iban") String iban,
                @JsonProperty("owner") String owner,
                @JsonProperty("added") long added) {
            check(iban);
            this.iban = iban;
            this.owner = owner;
            this.added = added == 0 ? ThreadLocalRandom.current().nextLong() : added;
        }
    }

    /** Accepts the samples, and substitutes the same in each trial. */
    record Daily(String iban, String owner, LocalDate added) {
        Daily {
            if (added == null) added = today();
        }
    }

    @Test
    void aClockOrARandomNumberIsRefusedAtTheStart() {
        Map.of(
                        Drawn.class, "UUID.randomUUID",
                        Dated.class, "LocalDate.now",
                        Supplied.class, "Instant.now",
                        Started.class, "Instant.now",
                        Created.class, "ThreadLocalRandom.nextLong",
                        Daily.class, "LocalDate.now")
                .forEach(
                        (type, call) ->
                                assertThat(of(type).refusalsAfter(of(Before.class)))
                                        .as("%s", type)
                                        .singleElement()
                                        .asString()
                                        .contains(".added has an initial value", call));
    }

    record Constant(String iban, String owner, String currency, LocalDate born, String label) {
        Constant {
            check(iban);
            if (owner == null) owner = UUID.randomUUID().toString();
            if (born != null && born.isAfter(today())) throw new IllegalArgumentException("unborn");
            if (currency == null) {
                currency =
                        switch (iban.substring(0, 2)) {
                            case "CH" -> "CHF";
                            case "GB" -> "GBP";
                            default -> "EUR";
                        };
            }
            born = past(born);
            if (label == null) label = owner.strip();
        }

        private static LocalDate past(LocalDate day) {
            if (day != null && day.isAfter(today())) throw new IllegalArgumentException("future");
            return day;
        }
    }

    @Test
    void aClockThatOnlyValidatesOrFillsAnOlderFieldIsAccepted() {
        assertThat(of(Constant.class).refusalsAfter(of(Before.class))).isEmpty();
        assertThat(of(Constant.class).events().decode(STORED))
                .isEqualTo(new Constant("DE89", "ann", "EUR", null, "ann"));
    }

    record Numbered(String iban, String owner, long added) {
        Numbered {
            requireNonNull(owner);
            if (iban != null) check(iban);
            if (added == 0) added = NUMBERS.incrementAndGet();
        }
    }

    @JsonDeserialize(builder = Built.Builder.class)
    record Built(String iban, String owner, long added) {
        @JsonPOJOBuilder(withPrefix = "")
        static final class Builder {
            private String iban;
            private String owner;
            private long added = NUMBERS.incrementAndGet();

            Built build() {
                check(iban);
                return new Built(iban, owner, added);
            }
        }
    }

    @Test
    void storedDataIsNeverReadAsTwoValues() {
        for (Class<?> each : List.of(Numbered.class, Drawn.class, Created.class, Built.class)) {
            JsonType<Object> type = of(each).type();
            String why = each.getSimpleName() + ".added another value at each read";
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> LaterNames.NONE.read(ReleaseTypes.STATE, type, STORED))
                    .withMessageContaining(why);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new JsonEvents<>(type).decode(STORED))
                    .withMessageContaining(why);

            Object command = LaterNames.NONE.read(ReleaseTypes.COMMANDS, type, STORED);
            assertThat(type.write(type.readStored(type.write(command))))
                    .isEqualTo(type.write(command));
        }
    }

    /** Accepts the samples, but only because they have no payee. */
    record Payment(Before payee, long added) {
        Payment {
            if (payee != null && added == 0) added = NUMBERS.incrementAndGet();
        }
    }

    @Test
    void theOwnerOfAValidatingClassIsCheckedToo() {
        byte[] json = "{\"payee\":{\"iban\":\"DE89\"}}".getBytes(UTF_8);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> of(Payment.class).type().readStored(json))
                .withMessageContaining("Payment.added another value at each read");
    }

    record Register(List<Numbered> all) {}

    @Test
    void aSnapshotIsNeverReadAsTwoValues() {
        byte[] json = "{\"all\":[{\"iban\":\"DE89\",\"owner\":\"ann\"}]}".getBytes(UTF_8);
        for (int format : List.of(OldFormats.FIRST, Feature.HIGHEST_FORMAT)) {
            var snapshots =
                    OldFormats.snapshots(format, new JsonSnapshots<>(of(Register.class).type()));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> snapshots.decode(List.of(json).iterator()))
                    .withMessageContaining("Numbered.added another value at each read");
        }
    }

    record Counted(String iban, String note, String currency) {
        static final AtomicLong CALLS = new AtomicLong();

        Counted {
            check(iban);
            CALLS.incrementAndGet();
            if (currency == null) currency = "EUR";
        }
    }

    record Payees(List<Counted> all) {}

    @Test
    void onlyAnObjectWithASubstituteIsCreatedTwice() {
        String whole = "{\"currency\":\"CHF\",\"iban\":\"DE89\"}";
        assertThat(calls(Counted.class, whole)).isEqualTo(1);
        assertThat(calls(Payees.class, "{\"all\":[%s,%s]}".formatted(whole, whole))).isEqualTo(2);
        assertThat(calls(Payees.class, "{\"all\":[%s,{\"iban\":\"DE89\"}]}".formatted(whole)))
                .isEqualTo(3);
    }

    private static long calls(Class<?> type, String json) {
        JsonType<Object> stored = of(type).type();
        long before = Counted.CALLS.get();
        stored.readStored(json.getBytes(UTF_8));
        return Counted.CALLS.get() - before;
    }
}
