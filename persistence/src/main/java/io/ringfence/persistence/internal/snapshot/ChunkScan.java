package io.ringfence.persistence.internal.snapshot;

import io.ringfence.persistence.internal.snapshot.ChunkSql.Key;
import io.ringfence.persistence.internal.snapshot.ChunkSql.Stored;
import io.ringfence.persistence.internal.snapshot.ChunksFinding.Verdict;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Verifies the chunks of one key, which must be passed in order. */
public final class ChunkScan {
    private static final int PROBLEMS_MAX = 10;

    private final Key key;
    private final Optional<ChunkedSnapshot> snapshot;
    private final MessageDigest digest = RecordStream.sha256();
    private final List<String> problems = new ArrayList<>();
    private boolean corrupt;
    private boolean incomplete;
    private int next;
    private int chunks;
    private long bytes;

    public ChunkScan(Key key) {
        this.key = key;
        this.snapshot = snapshot(key);
    }

    private static Optional<ChunkedSnapshot> snapshot(Key key) {
        try {
            return Optional.of(ChunkedSnapshot.of(key.entryId(), key.contentKey()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public Key key() {
        return key;
    }

    public void add(int number, Stored chunk) {
        chunks++;
        bytes += chunk.bytes().length;
        if (snapshot.isEmpty()) return;
        missingUpTo(number);
        next = number + 1;
        digest.update(chunk.bytes());
        try {
            if (number < snapshot.get().chunks()) {
                DatabaseChunkStore.checked(snapshot.get(), number, chunk);
            } else {
                corrupt("chunk " + number + " is beyond the last one");
            }
        } catch (ChunkFailure.Corrupt e) {
            corrupt(e.getMessage());
        }
    }

    /** Records a chunk that cannot be read because its PostgreSQL page is damaged. */
    public void addUnreadable(int number) {
        chunks++;
        if (snapshot.isEmpty()) return;
        missingUpTo(number);
        next = number + 1;
        corrupt("chunk " + number + " lies on a damaged page of the database");
    }

    private void missingUpTo(int number) {
        if (number <= next) return;
        incomplete = true;
        report(
                number == next + 1
                        ? "chunk " + next + " is missing"
                        : "chunks " + next + " to " + (number - 1) + " are missing");
    }

    private void corrupt(String problem) {
        corrupt = true;
        report(problem);
    }

    private void report(String problem) {
        if (problems.size() < PROBLEMS_MAX) problems.add(problem);
    }

    /** The result. Called once, after the last chunk. */
    public ChunksFinding finding() {
        if (snapshot.isPresent()) {
            missingUpTo(snapshot.get().chunks());
            checkComplete(snapshot.get());
        }
        return new ChunksFinding(
                key.entryId(), key.contentKey(), verdict(), chunks, bytes, problems);
    }

    private void checkComplete(ChunkedSnapshot expected) {
        String found = HexFormat.of().formatHex(digest.digest());
        if (!incomplete && !corrupt && !expected.isSegment() && !found.equals(expected.digest())) {
            corrupt("the digest of all its chunks is " + found);
        }
    }

    private Verdict verdict() {
        if (snapshot.isEmpty()) return Verdict.DRAFT;
        if (corrupt) return Verdict.CORRUPT;
        return incomplete ? Verdict.INCOMPLETE : Verdict.WHOLE;
    }
}
