package io.ringfence.internal.replica.entity.store;

import static io.ringfence.internal.replica.entity.store.StoredReplica.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.message.Local;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentTransferTest {
    @TempDir Path data;
    private StoredReplica source;
    private StoredReplica receiver;
    private EntityMap state;

    @BeforeEach
    void start() {
        source = new StoredReplica(data.resolve("source"));
        receiver = new StoredReplica(data.resolve("receiver"));
        state = filled(source.files.empty(), 0, 400, 1).merged();
        source.snapshot(state);
    }

    @AfterEach
    void stop() {
        source.close();
        receiver.close();
    }

    private void assertInstalls() {
        assertThat(receiver.install(source.newest)).isEqualTo(state);
        assertThat(receiver.allFiles()).isEqualTo(receiver.filesOf(source.newest));
    }

    @Test
    void aLaggingReplicaFetchesNothingThatItHasWrittenItself() {
        receiver.snapshot(filled(receiver.files.empty(), 0, 400, 1).merged());
        state = filled(filled(state, 0, 50, 2), 400, 600, 2);
        source.snapshot(state);
        List<Segment> lacking = new ArrayList<>(source.segments());
        assertThat(lacking.removeAll(receiver.segments())).isTrue();

        assertThat(receiver.receive(source)).isEqualTo(lacking);

        assertInstalls();
    }

    @Test
    void segmentsStayUntilANewerOfferShowsWhichAreOfUse() {
        ChunkedSnapshot older = source.newest;
        List<Segment> received = receiver.receive(source);
        receiver.drop(older);
        state = filled(filled(state, 0, 50, 2), 400, 600, 2);
        source.snapshot(state);

        assertThat(receiver.receive(source))
                .hasSizeLessThan(source.segments().size())
                .doesNotContainAnyElementsOf(received);

        assertThatThrownBy(
                        () -> receiver.files.transfer().write(older, older.chunks(), Payload.EMPTY))
                .isInstanceOf(CancellationException.class);
        assertInstalls();
    }

    @Test
    void completeSegmentsOutlastARestartOfTheReceiver() {
        receiver.snapshot(filled(receiver.files.empty(), 0, 1, 1));
        source.snapshot(state);
        List<Integer> missing = receiver.offer(source, source.newest);
        int firstChunks = source.listed(source.newest).chunks(source.segments().get(0));
        receiver.fetch(source, source.newest, missing.subList(0, firstChunks + 1));

        receiver.restart();

        assertThat(receiver.receive(source))
                .isEqualTo(source.segments().subList(1, source.segments().size()));
        assertInstalls();
    }

    @Test
    void chunksMayArriveTwiceAndInAnyOrder() {
        List<Integer> chunks = new ArrayList<>(receiver.offer(source, source.newest));
        chunks.addAll(List.copyOf(chunks));
        Collections.shuffle(chunks, new Random(1));

        receiver.fetch(source, source.newest, chunks);

        receiver.files.transfer().verify(source.newest);
        assertInstalls();
    }

    @Test
    void aGarbledChunkFailsTheCheckAndOnlyItsSegmentIsFetchedAgain() {
        ChunkedSnapshot head = source.newest;
        List<Integer> chunks = receiver.offer(source, head);
        receiver.files
                .transfer()
                .write(head, chunks.get(0), Payload.wrap(new byte[head.chunkBytes()]));
        receiver.fetch(source, head, chunks.subList(1, chunks.size()));

        assertThatThrownBy(() -> receiver.files.transfer().verify(head))
                .isInstanceOf(ChunkFailure.Corrupt.class);

        assertThat(receiver.receive(source)).containsExactly(source.segments().get(0));
        assertInstalls();
    }

    /** The digest is checked only with the last chunk, long after the first record. */
    @Test
    void aGarbledHeadIsNotRememberedAsOneInFormat4() {
        state = state.with("z".repeat(3_000), new byte[1]);
        ChunkedSnapshot head = source.snapshot(state);
        byte[] chunk = SnapshotReader.await(source.store.read(head, 0)).toByteArray();
        byte[] first = source.files.current().layout().records().next();
        chunk[
                        new String(chunk, StandardCharsets.ISO_8859_1)
                                .indexOf(new String(first, StandardCharsets.ISO_8859_1))] ^=
                4;
        SnapshotReader.await(receiver.store.write(head, 0, Payload.wrap(chunk)));
        SnapshotReader.await(
                receiver.store.write(head, 1, SnapshotReader.await(source.store.read(head, 1))));
        assertThatThrownBy(() -> receiver.files.transfer().expect(head))
                .isInstanceOf(ChunkFailure.Corrupt.class);
        receiver.drop(head);

        receiver.receive(source);

        assertInstalls();
    }

    @Test
    void theCheckFindsAllSegmentsThatWereDamagedOnTheReceiver() throws IOException {
        receiver.snapshot(filled(receiver.files.empty(), 0, 400, 1).merged());
        List<Segment> damaged = receiver.segments().subList(0, 2);
        for (Segment each : damaged) receiver.damage(each);
        source.snapshot(state);

        assertThatThrownBy(() -> receiver.receive(source)).isInstanceOf(ChunkFailure.Corrupt.class);

        assertThat(receiver.receive(source)).isEqualTo(damaged);
        assertInstalls();
    }

    @Test
    void afterDamageWasFoundTheCheckReadsVerifiedSegmentsAgain() throws IOException {
        receiver.receive(source);
        EntityMap own = receiver.install(source.newest);
        List<Segment> damaged = receiver.segments().subList(0, 2);
        for (Segment each : damaged) receiver.damage(each);
        assertThatThrownBy(() -> own.get(StoredReplica.id(0))).isInstanceOf(StateUnavailable.class);
        receiver.settle();
        source.snapshot(state);
        assertThatThrownBy(() -> receiver.receive(source)).isInstanceOf(ChunkFailure.Corrupt.class);
        assertThat(receiver.receive(source)).containsExactly(damaged.get(1));
    }

    @Test
    void aSourceSendsNoDamagedSegmentAndReportsItsLoss() throws IOException {
        source.damage(source.segments().get(0));

        assertThatThrownBy(() -> receiver.receive(source)).isInstanceOf(ChunkFailure.Corrupt.class);

        source.settle();
        assertThat(source.toRules).hasOnlyElementsOfType(Local.SnapshotLost.class).isNotEmpty();
    }

    @Test
    void anExternalDatabaseHasTheCopiesBeforeTheSnapshotIsRecorded() {
        receiver.configure(true, false);
        receiver.receive(source);

        receiver.directory.delete();

        assertThat(receiver.install(source.newest)).isEqualTo(state);
    }
}
