package io.ringfence.internal.replica.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.protocol.internal.log.SnapshotSkipping;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SkippedSnapshotsTest {
    private static final long MIB = 1 << 20;

    private SkippedSnapshots skipped(String settings) {
        Config config =
                ConfigFactory.parseString(
                        "ringfence { replica = r1, snapshots {" + settings + "} }");
        return SkippedSnapshots.of(Settings.of(RingfenceConfig.load(config)), 512 * MIB);
    }

    @Test
    void snapshotsAreAtMostHalfTheLogsLimitApartAndAQuarterOfTheHeap() {
        assertThat(spacing(1_000 * MIB)).isEqualTo(128 * MIB);
        assertThat(spacing(130 * MIB)).isEqualTo(64 * MIB);
        assertThat(spacing(41 * MIB)).isEqualTo(16 * MIB);
    }

    private long spacing(long limitBytes) {
        return skipped("")
                .within(limitBytes, false)
                .spacing(SnapshotSettings.standard(), 200 * MIB);
    }

    @Test
    void aNodeThatGivesMemoryBackSkipsNothing() {
        assertThat(skipped("").within(130 * MIB, true)).isEqualTo(SnapshotSkipping.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"every-entries = 100", "every-size = 1 MiB", "skip = off"})
    void settingsThatAskForMoreSnapshotsAreFollowed(String setting) {
        assertThat(skipped(setting).within(130 * MIB, false)).isEqualTo(SnapshotSkipping.NONE);
    }

    @Test
    void skippingCanBeTurnedOnForAnySpacing() {
        assertThat(skipped("every-entries = 100, skip = on").within(130 * MIB, false))
                .isNotEqualTo(SnapshotSkipping.NONE);
    }

    @Test
    void anInvalidValueIsRejected() {
        assertThatThrownBy(() -> skipped("skip = sometimes"))
                .hasMessageContaining("ringfence.snapshots.skip")
                .hasMessageContaining("auto, on or off");
    }
}
