package io.ringfence.internal.replica.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.internal.replica.config.Settings.SizeSetting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated
class SizeSettingTest {
    private static final String PATH = "ringfence.outbox.size";

    @AfterEach
    void forgetTheProperty() {
        System.clearProperty(PATH);
        ConfigFactory.invalidateCaches();
    }

    @ParameterizedTest
    @CsvSource({"65 MiB, true", "64 MiB, false"})
    void aSystemPropertyRaisesASizeAboveItsDefault(String size, boolean raised) {
        System.setProperty(PATH, size);
        ConfigFactory.invalidateCaches();

        assertThat(SizeSetting.of(ConfigFactory.load(), PATH).raised()).isEqualTo(raised);
    }
}
