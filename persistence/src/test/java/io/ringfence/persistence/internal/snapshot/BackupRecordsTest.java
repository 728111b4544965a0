package io.ringfence.persistence.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringfence.protocol.EntryId;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class BackupRecordsTest {
    private static SnapshotRecords read(String content) throws IOException {
        byte[] bytes = RecordStream.bytes(content);
        return BackupRecords.read(
                new DataInputStream(new ByteArrayInputStream(bytes)),
                new ChunkedSnapshot(EntryId.of(1, 1), "0".repeat(64), bytes.length, 1_000),
                size -> {});
    }

    @Test
    void theStateFollowsTheHeaderOfVersionOne() throws IOException {
        assertThat(read("ringfence snapshot 1\n\0\0\0\1a").state())
                .toIterable()
                .containsExactly(new byte[] {'a'});
    }

    @Test
    void anUnknownHeaderIsRejected() {
        assertThatIOException()
                .isThrownBy(() -> read("ringfence snapshot 4\n\0\0\0\1a"))
                .withMessageContaining("snapshot header of version 1 to 3");
    }
}
