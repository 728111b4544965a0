package io.ringfence.api.internal.values;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringfence.api.internal.values.KotlinMetadata.Parameter;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The metadata is what Kotlin 2.1.0 wrote for {@code class Item(val sku: String, val limit: Int =
 * 5, val note: String?)}. {@code KotlinTest} in the testkit runs the compiler itself.
 */
class KotlinMetadataTest {
    private static final String ITEM =
            "00180a0218020a0210000a000a02100e0a000a0210080a0208081800320230014223120610021a02"
                + "30031208080210041a023005120810061a0418013003a2060408071008521110021a023003a20608"
                + "0a001a040809100a521110041a023005a206080a001a04080b100c521310061a0418013003a20608"
                + "0a001a04080d100a";

    /** With the compiler's option {@code -Xuse-type-table}. */
    private static final String ITEM_WITH_TYPE_TABLE =
            "00180a0218020a0210000a000a02100e0a000a0210080a0208081201001800421b12041002280112"
                + "06080210042802120410062803a2060408071008520f10024801a206080a001a040809100a520f10"
                + "044802a206080a001a04080b100c520f10064803a206080a001a04080d100af201120a0230010a02"
                + "30030a0230050a0418013003";

    private static final String[] NAMES =
            ("Lshop/Item;,,sku,,limit,,note,<init>,(Ljava/lang/String;ILjava/lang/String;)V,"
                            + "getSku,()Ljava/lang/String;,getLimit,()I,getNote")
                    .split(",", -1);

    /** A later compiler may add fields, such as the number 99 with the value 1. */
    @ParameterizedTest
    @ValueSource(strings = {ITEM, ITEM + "980601"})
    void unknownFieldsAreIgnored(String hex) throws IOException {
        KotlinMetadata item = decode(hex);
        assertThat(item.parameters())
                .containsExactly(
                        new Parameter("sku", false),
                        new Parameter("limit", true),
                        new Parameter("note", false));
        assertThat(item.properties().get("sku").nonNull()).isTrue();
        assertThat(item.properties().get("note").nonNull()).isFalse();
    }

    @Test
    void aPropertyWhoseTypeIsElsewhereIsNotTakenForNullable() {
        assertThatIOException()
                .isThrownBy(() -> decode(ITEM_WITH_TYPE_TABLE))
                .withMessage("a property has no type");
    }

    /** The data is missing, lacks the mark of its encoding, or has no class after its names. */
    @ParameterizedTest
    @ValueSource(strings = {"", "ff" + ITEM, "0000"})
    void anotherFormatIsNotTakenForAJavaClassOrAnEmptyOne(String hex) {
        assertThatIOException().isThrownBy(() -> decode(hex));
    }

    private static KotlinMetadata decode(String hex) throws IOException {
        return KotlinMetadata.decode(new String(HexFormat.of().parseHex(hex), ISO_8859_1), NAMES);
    }
}
