package io.ringfence.api.internal.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An operator's value means what it says, or is refused. */
class ExactValuesTest {
    private static final JsonType<Row> ROWS =
            JsonType.of(JsonMappers.PLAIN, JsonForm.WITHOUT_EMPTY, Row.class);

    enum Status {
        OPEN,
        PAID,
        SENT
    }

    enum Code {
        TEN,
        TWENTY;

        @JsonValue
        int value() {
            return this == TEN ? 10 : 20;
        }
    }

    record Cents(@JsonValue long value) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Cents {}
    }

    sealed interface Payment {}

    record Card(@JsonProperty(required = true) int number) implements Payment {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    static final class Line {
        int pieces;
    }

    @SuppressWarnings("ArrayRecordComponent") // no test compares a row
    record Row(
            Status status,
            Code code,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Status position,
            int count,
            Long id,
            byte small,
            BigInteger huge,
            BigDecimal total,
            double weight,
            float ratio,
            boolean paid,
            char grade,
            String name,
            UUID uuid,
            Cents cents,
            OptionalInt limit,
            int[] sizes,
            byte[] photo,
            List<String> tags,
            List<Line> lines,
            Map<Integer, Status> byNumber,
            Map<Status, Integer> byStatus,
            Payment payment,
            Instant at,
            OffsetDateTime offset,
            ZonedDateTime zoned,
            LocalDateTime local,
            LocalDate day,
            OffsetTime time,
            Duration duration,
            Period period) {}

    private static Row read(String field, String value) {
        return ROWS.readExactly("{\"" + field + "\":" + value + "}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    status   | "PAID"                          | "PAID"
                    code     | 20                              | 20
                    position | 2                               | 2
                    count    | 1200.0                          | 1200
                    count    | 1.2e3                           | 1200
                    id       | 9007199254740993.00             | 9007199254740993
                    id       | "9007199254740993"              | 9007199254740993
                    small    | -128                            | -128
                    huge     | 1e20                            | 100000000000000000000
                    total    | 12.50                           | 12.50
                    weight   | 123456789012345680000           | 1.2345678901234568E20
                    weight   | "NaN"                           | "NaN"
                    name     | 17                              | "17"
                    cents    | 1250                            | 1250
                    limit    | 3.0                             | 3
                    sizes    | [1.0, 2]                        | [1,2]
                    photo    | "AQI="                          | "AQI="
                    at       | "2027-01-05 10:00:00+00"        | "2027-01-05T10:00:00Z"
                    at       | "2027-01-05 10:00:00.12345-08"  | "2027-01-05T18:00:00.123450Z"
                    at       | "2027-01-05T10:00:00+05:30"     | "2027-01-05T04:30:00Z"
                    offset   | "1890-01-05 10:00:00+00:53:28"  | "1890-01-05T10:00+00:53:28"
                    zoned    | "2027-01-05 10:00:00+01"        | "2027-01-05T10:00+01:00"
                    local    | "2027-01-05 10:00:01"           | "2027-01-05T10:00:01"
                    day      | "2027-01-05"                    | "2027-01-05"
                    time     | "10:00:00-02"                   | "10:00-02:00"
                    duration | "3 days 04:05:06.5"             | "PT76H5M6.5S"
                    duration | "-1 days +01:00:00"             | "PT-23H"
                    duration | "-00:00:00.5"                   | "PT-0.5S"
                    period   | "1 year 2 mons 3 days"          | "P1Y2M3D"
                    period   | "00:00:00"                      | "P0D"
                    """)
    void aValueMeansWhatItSays(String field, String given, String stored) {
        assertThat(new String(ROWS.write(read(field, given)), UTF_8))
                .isEqualTo("{\"" + field + "\":" + stored + "}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    status   | 1                      | 1 is not one of [OPEN, PAID, SENT]
                    status   | "2"                    | "2" is not one of [OPEN, PAID, SENT]
                    status   | ""                     | "" is not one of
                    status   | "paid"                 | "paid" is not one of
                    code     | 1                      | 1 is not one of [10, 20]
                    count    | ""                     | "" is not an integer from -2147483648 to
                    count    | null                   | null is not an integer
                    count    | "null"                 | "null" is not an integer
                    count    | 1.5                    | 1.5 is not an integer
                    count    | 2147483648             | to 2147483647
                    count    | true                   | true is not an integer
                    count    | [1]                    | an array is not an integer
                    id       | " "                    | is not an integer
                    small    | 200                    | from -128 to 127
                    huge     | 1e999999999            | is not an integer
                    total    | ""                     | "" is not a number
                    total    | "1,250"                | is not a number
                    weight   | 1e999                  | fits into a double
                    weight   | 1e-999                 | fits into a double
                    weight   | 9007199254740993       | fits into a double
                    ratio    | null                   | null is not a number
                    paid     | 2                      | 2 is not true or false
                    paid     | ""                     | is not true or false
                    paid     | null                   | null is not true or false
                    grade    | 65                     | 65 is not a text of one character
                    name     | false                  | false is not a text
                    name     | 1e3                    | 1e3 is not a text
                    uuid     | ""                     | "" is not a valid UUID
                    cents    | ""                     | "" is not
                    cents    | 12.5                   | is not a valid Cents
                    limit    | ""                     | is not an integer
                    sizes    | [null]                 | null is not an integer
                    sizes    | ""                     | "" is not an array
                    photo    | [200]                  | from -128 to 127
                    tags     | ""                     | is not an array
                    tags     | "tea"                  | is not an array
                    tags     | [true]                 | true is not a text
                    lines    | [""]                   | is not a valid Line
                    lines    | [{"pieces":null}]      | null is not an integer
                    lines    | [{"peices":1}]         | Line has no field "peices", but [pieces]
                    byNumber | {"1":"OPEN","01":null} | "01" is not an integer
                    byNumber | {"1":0}                | 0 is not one of
                    byNumber | ""                     | is not an object
                    byStatus | {"1":1}                | "1" is not a valid Status
                    payment  | {"Cash":{}}            | Payment has no subtype "Cash"
                    payment  | "Card"                 | is not a valid Payment
                    payment  | {"Card":{}}            | Missing required creator property
                    at       | "2027-01-05 10:00:00"  | Instant with an offset
                    at       | 1799143200             | is not a valid Instant
                    at       | ""                     | is not a valid Instant
                    local    | "2027-01-05 10:00+01"  | is not a valid LocalDateTime
                    duration | "1 mon"                | is not a valid Duration
                    """)
    void anyOtherValueIsRefusedWithItsField(String field, String given, String problem) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(field, given))
                .withMessageContainingAll(problem, "(at \"" + field + "\"")
                .satisfies(
                        e -> assertThat(e.getMessage()).doesNotContain("Feature", "oercion", "`"));
    }
}
