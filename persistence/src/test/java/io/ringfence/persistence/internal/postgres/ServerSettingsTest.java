package io.ringfence.persistence.internal.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ServerSettingsTest {
    @Test
    void onMacOsAWriteWaitsForTheDrive() {
        assertThat(ServerSettings.walSyncSettings("Mac OS X"))
                .containsEntry("wal_sync_method", "fsync_writethrough");
        assertThat(ServerSettings.walSyncSettings("Linux")).isEmpty();
    }
}
