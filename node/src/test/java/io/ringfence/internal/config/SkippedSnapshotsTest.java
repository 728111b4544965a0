package io.ringfence.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.protocol.SnapshotSettings;
import io.ringfence.protocol.log.SnapshotSkipping;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SkippedSnapshotsTest {
    private static final long MIB = 1 << 20;

    private final AtomicLong free = new AtomicLong(400 * MIB);

    private SkippedSnapshots skipped(String settings) {
        Config config =
                ConfigFactory.parseString("ringfence.snapshots {" + settings + "}")
                        .withFallback(ConfigFactory.defaultReference());
        return new SkippedSnapshots(config, 512 * MIB, free::get);
    }

    @Test
    void theLogTakesAQuarterOfTheHeapAndLessWhenTheHeapIsShort() {
        SkippedSnapshots skipped = skipped("");
        assertThat(skipped.now().spacing(SnapshotSettings.standard(), 200 * MIB))
                .isEqualTo(128 * MIB);
        free.set(100 * MIB);
        assertThat(skipped.now().spacing(SnapshotSettings.standard(), 200 * MIB))
                .isEqualTo(16 * MIB);
    }

    @ParameterizedTest
    @ValueSource(strings = {"every-entries = 100", "every-size = 1 MiB", "skip = off"})
    void settingsThatAskForMoreSnapshotsAreFollowed(String setting) {
        free.set(0);
        assertThat(skipped(setting).now()).isEqualTo(SnapshotSkipping.NONE);
    }

    @Test
    void skippingCanBeTurnedOnForAnySpacing() {
        assertThat(skipped("every-entries = 100, skip = on").now())
                .isNotEqualTo(SnapshotSkipping.NONE);
    }

    @Test
    void anInvalidValueIsRejected() {
        assertThatThrownBy(() -> skipped("skip = sometimes"))
                .hasMessageContaining("ringfence.snapshots.skip")
                .hasMessageContaining("auto, on or off");
    }
}
