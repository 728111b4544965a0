package io.ringfence.app.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.command.Terminal;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The input that {@code restore} rejects before it creates anything. */
class RestoreCommandTest {
    @TempDir private Path directory;

    private void assertRefused(byte[] backup, String sentence) throws IOException {
        Path file = Files.write(directory.resolve("saved"), backup);
        Path data = directory.resolve("data");
        String[] words = {
            "restore", file.toString(), "--replica", "r1", "--data-dir", data.toString()
        };
        Terminal terminal = new Terminal();
        assertThat(terminal.run(Map.of(), words)).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains(sentence);
        assertThat(data).doesNotExist();
    }

    @Test
    void aFileThatIsNotABackupIsRejected() throws IOException {
        assertRefused(new byte[] {1, 2, 3}, "this file is not a backup that this version can read");
    }

    @Test
    void aBackupOfAnotherGroupIsNamed() throws IOException {
        var voters = new TreeMap<>(Map.of(ReplicaId.of("r1"), Incarnation.first("a")));
        Founding founding = new Founding(new GroupId("orders", "g"), Term.of(1), voters);
        Digest digest = Digest.of(new byte[44]);
        LogPosition at = new LogPosition(EntryId.of(1, 2), 1, 1, List.of());
        Snapshot snapshot = new Snapshot(at, digest, digest, digest, 1, 1);
        byte[] backup = new BackupHeader("orders", founding, snapshot).encode();
        assertRefused(
                backup, "it is a backup of the group orders, not of registry: name the group");
    }
}
