package io.ringfence.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"b\":1,\"a\":{\"ü\":[1.50E+10, \"\\u00fc😀\\n\"]}}",
                "[]",
                "-3",
                "\"x\"",
                "null",
                "\"base64\""
            })
    void jsonIsLeftUnchanged(String json) {
        assertThat(JsonText.of(json.getBytes(UTF_8))).isEqualTo(json);
        assertComesBack(json.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "3 iris",
                "3 ",
                " 3",
                "1,2",
                "1],[2",
                "{\"a\":1",
                "[1,\n2]",
                "\"x",
                "\"base64 MQ==\""
            })
    void otherTextIsEncodedAsBase64(String text) {
        assertThat(JsonText.of(text.getBytes(UTF_8))).matches("\"base64 [A-Za-z0-9+/=]*\"");
        assertComesBack(text.getBytes(UTF_8));
    }

    @Test
    void binaryDataIsEncodedAsBase64() {
        byte[] bytes = {'"', (byte) 0xff, '"'};
        assertThat(JsonText.of(bytes)).isEqualTo("\"base64 Iv8i\"");
        assertComesBack(bytes);
    }

    private static void assertComesBack(byte[] bytes) {
        String line = JsonText.object(Map.of("a\"b", JsonText.array(List.of(JsonText.of(bytes)))));
        Map<String, String> values = JsonText.values(JsonText.values(line).get("a\"b"));
        assertThat(JsonText.bytes(values.get("0"))).isEqualTo(bytes);
    }
}
