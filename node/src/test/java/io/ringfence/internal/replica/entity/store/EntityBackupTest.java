package io.ringfence.internal.replica.entity.store;

import static io.ringfence.internal.replica.entity.store.StoredReplica.filled;
import static io.ringfence.internal.replica.entity.store.StoredReplica.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.internal.Partition;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.FeedChanges;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.persistence.internal.snapshot.BackupRecords;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EntityBackupTest {
    private static final ScheduledTimer START = new ScheduledTimer("", 0);

    @TempDir Path data;

    /** What follows the header. */
    private record Backup(BackupHeader header, byte[] bytes) {
        boolean isIntact() {
            try {
                return EntityBackup.verify(header, new ByteArrayInputStream(bytes));
            } catch (IOException damaged) {
                return false;
            }
        }

        Backup resized(int more) {
            return new Backup(header, Arrays.copyOf(bytes, bytes.length + more));
        }

        EntityBackup.Entries entries(RandomAccessFile file) throws IOException {
            long at = file.length();
            file.seek(at);
            file.write(bytes);
            Iterator<byte[]> records =
                    BackupRecords.read(
                                    new DataInputStream(new ByteArrayInputStream(bytes)),
                                    header.chunks(),
                                    read -> {})
                            .state();
            return EntityBackup.read(records, file, at + header.chunks().bytes(), read -> {});
        }
    }

    private static Snapshot described(ChunkedSnapshot head) {
        Digest content = ChunkNames.content(head);
        return new Snapshot(
                new LogPosition(head.entryId(), 0, 0, List.of()),
                content,
                content,
                content,
                head.chunks(),
                head.bytes());
    }

    private Backup backup(int format, UnaryOperator<EntityMap> history) {
        try (StoredReplica replica =
                new StoredReplica(data.resolve(UUID.randomUUID().toString()))) {
            EntityMap state = history.apply(replica.files.empty());
            ChunkedSnapshot head =
                    format == 5 ? replica.snapshot(state) : replica.snapshotInPages(state);
            Snapshot whole =
                    format == 5 ? replica.listed(head).addTo(described(head)) : described(head);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            for (int n = 0; n < whole.chunks(); n++) {
                bytes.writeBytes(
                        (n < head.chunks()
                                        ? SnapshotReader.await(replica.store.read(head, n))
                                        : replica.files.transfer().read(head, n, false))
                                .toByteArray());
            }
            assertThat(bytes.size()).isEqualTo(whole.bytes());
            return new Backup(new BackupHeader("g", null, whole), bytes.toByteArray());
        }
    }

    /** Some entities are larger than a page, and some are deleted again. */
    private static EntityMap partition(EntityMap empty, int format, int number, int count) {
        EntityMap all = format == 5 ? empty.merged() : empty;
        for (int n = 0; n < 700; n++) {
            String id = "kind/" + List.of("a", "ü#", "😀", "ｚ").get(n % 4) + n % 600;
            byte[] value = id.repeat(n % 200 == 0 ? 1_200 : 8).getBytes(StandardCharsets.UTF_8);
            List<ScheduledTimer> timers =
                    format == 5 && n > 99 && n < 200
                            ? List.of(new ScheduledTimer(EntityIds.timer(id, "#"), n))
                            : List.of();
            if (Partition.of(id, count) == number) {
                all =
                        all.with(
                                id,
                                n < 600 ? value : null,
                                new SideChanges(0, false, List.of(), timers));
            }
        }
        return all;
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void damageAnywhereInABackupIsFound(int format) {
        Backup backup = backup(format, empty -> partition(empty, format, 0, 1));
        assertThat(backup.isIntact()).isTrue();
        assertThat(backup.resized(-1).isIntact()).isFalse();
        assertThat(backup.resized(1).isIntact()).isFalse();

        for (int at = 0; at < backup.bytes().length; at += 1 + at / 16) {
            Backup damaged = backup.resized(0);
            damaged.bytes()[at] ^= 1;
            assertThat(damaged.isIntact()).as("byte %s", at).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"4, 1, 2", "4, 7, 2", "5, 1, 2", "5, 3, 2", "5, 2, 1"})
    void eachNewPartitionHasItsEntitiesAndTheirTimers(int format, int former, int count)
            throws IOException {
        List<Backup> saved =
                IntStream.range(0, former)
                        .mapToObj(p -> backup(format, empty -> partition(empty, format, p, former)))
                        .toList();
        for (int number : IntStream.range(0, count).toArray()) {
            try (RandomAccessFile file =
                            new RandomAccessFile(data.resolve("backups" + number).toFile(), "rw");
                    StoredReplica target = new StoredReplica(data.resolve("target" + number));
                    StoppedEntities stopped =
                            new StoppedEntities(target.directory, target.store, true)) {
                List<EntityBackup.Entries> entries = new ArrayList<>();
                for (Backup each : saved) entries.add(each.entries(file));

                EntityBackup.Entries own =
                        EntityBackup.merge(entries, id -> Partition.of(id, count) == number);
                target.newest =
                        target.write(
                                format == 5
                                        ? stopped.write(own, FeedChanges.NONE)
                                        : EntityPages.records(own.count(), own.run()));

                assertThat(stopped.complete(described(target.newest)).segmented())
                        .isEqualTo(format == 5);
                target.directory.delete();
                EntityMap restored = target.restart();
                EntityMap expected = partition(EntityMap.empty(), format, number, count);
                assertThat(pages(restored)).isEqualTo(pages(expected));
                assertThat(restored.timers().all()).isEqualTo(expected.timers().all());
                assertThat(restored.timersFrom(START).toList())
                        .isEqualTo(expected.timersFrom(START).toList());
            }
        }
    }

    private static List<Payload> pages(EntityMap state) {
        List<Payload> records = new ArrayList<>();
        state.records().forEachRemaining(each -> records.add(Payload.wrap(each)));
        return records.subList(1, records.size());
    }

    @Test
    void aRestoreWritesTheSegmentsAndRejectsDamagedOnes() throws IOException {
        Backup backup = backup(5, empty -> filled(empty.merged(), 0, 400, 1).with(id(7), null));
        Backup damaged = backup.resized(0);
        damaged.bytes()[damaged.bytes().length - 1] ^= 1;
        try (StoredReplica target = new StoredReplica(data)) {
            assertThatThrownBy(() -> restore(damaged, target))
                    .isInstanceOf(ChunkFailure.Corrupt.class);
            assertThatThrownBy(() -> restore(backup.resized(-1), target))
                    .isInstanceOf(EOFException.class);

            restore(backup, target);

            assertThat(target.restart())
                    .isEqualTo(filled(EntityMap.empty().merged(), 0, 400, 1).with(id(7), null));
            assertThat(target.allFiles()).isEqualTo(target.filesOf(target.newest));
        }
    }

    private static void restore(Backup backup, StoredReplica target) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(backup.bytes()));
        ChunkedSnapshot head = backup.header().chunks();
        for (int n = 0; n < head.chunks(); n++) {
            SnapshotReader.await(
                    target.store.write(head, n, Payload.wrap(in.readNBytes(head.sizeOf(n)))));
        }
        try (StoppedEntities stopped = new StoppedEntities(target.directory, target.store, false)) {
            stopped.restore(head, in, written -> {});
        }
        target.newest = head;
    }
}
