package io.ringfence.persistence.internal.snapshot;

import io.ringfence.persistence.internal.snapshot.ChunkSql.Key;
import io.ringfence.persistence.internal.snapshot.ChunkSql.Stored;
import io.ringfence.protocol.Payload;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the rows of a chunk store that has the claim. A chunk that differs from the one to be
 * stored, or that PostgreSQL cannot read, is replaced. Each step is a transaction of its own.
 */
record ChunkRows(ChunkSql sql, ChunkFiles files, long claim) {
    /** The prefix of the random content keys of drafts. */
    static final String DRAFT = "draft:";

    /** The key prefix of chunks on damaged pages, whose removal failed and is not retried. */
    static final String DAMAGED = DRAFT + "rotten:";

    private static final Logger LOG = LoggerFactory.getLogger(ChunkRows.class);

    void put(Connection connection, Key key, int number, Payload chunk) throws SQLException {
        if (inserted(connection, key, number, chunk)) return;
        Stored ours = new Stored(ChunkSql.crc32c(chunk.buffer()), chunk.toByteArray());
        if (holds(connection, key, number, ours)) return;
        remove(connection, key, number);
        inserted(connection, key, number, chunk);
    }

    private boolean inserted(Connection connection, Key key, int number, Payload chunk)
            throws SQLException {
        ChunkFiles.Placed placed = files.place(chunk);
        Optional<Integer> put = sql.insert(connection, claim, key, number, placed);
        boolean inserted = put.isPresent() && put.get() > 0;
        if (!inserted && placed.file() != null) files.remove(List.of(placed.file()));
        checkClaim(put.isPresent());
        return inserted;
    }

    /** An unreadable chunk counts as missing. */
    private boolean holds(Connection connection, Key key, int number, Stored wanted)
            throws SQLException {
        try {
            Optional<Stored> held = sql.read(connection, key, number);
            return held.isPresent()
                    && held.get().crc32c() == wanted.crc32c()
                    && Arrays.equals(held.get().bytes(), wanted.bytes());
        } catch (SQLException e) {
            if (DiskDamage.causes(e)) return false;
            throw e;
        }
    }

    /** Moves the draft's chunks in {@code [from, to)} to the snapshot's final key. */
    void publish(Connection connection, Key draft, Key target, int from, int to)
            throws SQLException {
        BitSet existing = sql.numbers(connection, target, from, to);
        for (int i = existing.nextSetBit(0); i >= 0; i = existing.nextSetBit(i + 1)) {
            Optional<Stored> ours = sql.read(connection, draft, i);
            if (ours.isPresent() && !holds(connection, target, i, ours.get())) {
                remove(connection, target, i);
            }
        }
        checkClaim(sql.rekey(connection, claim, draft, target.contentKey(), from, to));
    }

    /** Removes at most {@code max} chunks, and returns their count. */
    int removeSome(Connection connection, Key key, int max) throws SQLException {
        try {
            return removed(sql.deleteSome(connection, claim, key, max));
        } catch (SQLException e) {
            if (!DiskDamage.causes(e)) throw e;
        }
        BitSet existing = sql.numbers(connection, key, 0, Integer.MAX_VALUE);
        int[] first = existing.stream().limit(max).toArray();
        for (int number : first) remove(connection, key, number);
        return first.length;
    }

    /** A damaged chunk gets another key instead: unlike a deletion, that reads no payload pages. */
    void remove(Connection connection, Key key, int number) throws SQLException {
        try {
            removed(sql.deleteOne(connection, claim, key, number));
        } catch (SQLException e) {
            if (!DiskDamage.causes(e)) throw e;
            LOG.warn(
                    "{}: chunk {} at {} could not be deleted and is orphaned; the disk may be"
                            + " failing: {}",
                    sql.persistenceId(),
                    number,
                    key.entryId(),
                    e.getMessage());
            String orphaned = DAMAGED + UUID.randomUUID();
            checkClaim(sql.rekey(connection, claim, key, orphaned, number, number + 1));
        }
    }

    private int removed(Optional<List<String>> gone) {
        checkClaim(gone.isPresent());
        files.remove(gone.get().stream().filter(file -> !file.isEmpty()).toList());
        return gone.get().size();
    }

    private void checkClaim(boolean held) {
        if (!held) throw new ChunkFailure.Fenced(sql.persistenceId(), claim);
    }
}
