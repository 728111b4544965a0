package io.ringfence.internal.replica.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ListValue;
import com.google.protobuf.StringValue;
import com.google.protobuf.Value;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ValueJsonTest {
    private static final List<String> ENDLESS = Collections.nCopies(Integer.MAX_VALUE, "x");

    /** Stands for a value whose whole text does not fit into the heap. */
    private record Large(List<String> parts) {
        @Override
        public String toString() {
            throw new AssertionError("rendered whole");
        }
    }

    private static String shown(Object value) {
        return new ValueJson().of(value).toString();
    }

    @Test
    void aLargeValueInAnEntryOfAMapIsNotRenderedWhole() {
        Large large = new Large(ENDLESS);
        assertThat(shown(Map.entry("a", large))).startsWith("{\"a\":").contains("2147483597 more");
    }

    @Test
    void aLargeBitSetIsAbridgedLikeACollection() {
        BitSet bits = new BitSet();
        bits.set(0, 100_000);
        assertThat(shown(bits)).startsWith("[0,1,").endsWith("49,\"… 99950 more\"]");
    }

    @Test
    void aLargeProtobufMessageIsAbridgedFieldByField() {
        assertThat(shown(StringValue.of("x"))).isEqualTo("\"value: \\\"x\\\"\\n\"");
        Value text = Value.newBuilder().setStringValue("x".repeat(10_000)).build();
        assertThat(
                        shown(
                                ListValue.newBuilder()
                                        .addAllValues(Collections.nCopies(99, text))
                                        .build()))
                .startsWith("{\"values\":[{\"string_value\":\"xxx")
                .contains("x… 10000 characters\"}")
                .endsWith(" more\"]}");
    }

    @Test
    void aHugeNumberIsNotConvertedToDigits() {
        BigInteger huge = BigInteger.ONE.shiftLeft(999_999);
        assertThat(shown(List.of(huge, new BigDecimal(huge, 2))))
                .isEqualTo("[\"… a number of 1000000 bits\",\"… a number of 1000000 bits\"]");
    }

    @Test
    void digitsCountAgainstTheLimitOfAnItem() {
        BigDecimal number = new BigDecimal("1".repeat(120));
        assertThat(shown(Collections.nCopies(50, Collections.nCopies(50, number))))
                .hasSizeLessThan(17_000);
    }
}
