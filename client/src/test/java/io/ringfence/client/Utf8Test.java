package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class Utf8Test {
    private static final String HALF = "k\ud83d";

    @Test
    void aLoneSurrogateIsRejectedInKeysAndValues() {
        assertThatThrownBy(() -> Utf8.escaped(HALF))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("half of a surrogate pair");
        assertThatThrownBy(() -> Operation.put("k", HALF))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Check.value("k", HALF))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void validTextIsEncodedUnchanged() {
        String text = "caf\u00e9 \ud83d\ude00 \ufffd ?";
        assertThat(Utf8.bytes(text)).isEqualTo(text.getBytes(StandardCharsets.UTF_8));
        assertThat(Utf8.escaped("\ud83d\ude00")).isEqualTo("%F0%9F%98%80");
    }
}
