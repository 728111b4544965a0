package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Counter;
import io.ringfence.internal.legacy.OldReplay;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AppliedDigestTest {
    private static Entry entry(long index, byte[] command) {
        return Entry.of(EntryId.of(1, index), 1_000, new Content.Command(Payload.wrap(command)));
    }

    private static Digest digest(Entry... entries) {
        AppliedDigest digest = new AppliedDigest();
        for (Entry each : entries) digest.add(each);
        return digest.digest();
    }

    /** The large command does not pass through the digest's buffer. */
    @ParameterizedTest
    @ValueSource(ints = {100, 1_100})
    void eachChangedBitChangesAllLaterDigests(int bytes) {
        Entry later = entry(2, new byte[1]);
        Set<Digest> digests = new HashSet<>(Set.of(digest(entry(1, new byte[bytes]), later)));
        for (int bit = 0; bit < 8 * bytes; bit++) {
            byte[] changed = new byte[bytes];
            changed[bit / 8] = (byte) (1 << (bit % 8));
            digests.add(digest(entry(1, changed), later));
        }
        assertThat(digests).hasSize(8 * bytes + 1);
    }

    @Test
    void aRestoredReplicaContinuesTheDigestIntoTheNextDataFormat() {
        Entry first = entry(1, new byte[] {1});
        Entry second = entry(2, new byte[] {2});
        AppliedDigest running = new AppliedDigest();
        running.use(OldReplay.of(new Counter(), 2).flatMap(OldReplay::hash));
        running.add(first);
        AppliedDigest restored = new AppliedDigest();
        restored.resumeFrom(running.digest());
        assertThat(running.digest().toByteArray()).as("SHA-256, as in earlier builds").hasSize(32);

        running.use(OldReplay.of(new Counter(), 3).flatMap(OldReplay::hash));
        running.add(second);
        restored.add(second);

        assertThat(restored.digest()).isEqualTo(running.digest()).isNotEqualTo(digest(second));
        assertThat(running.digest().toByteArray()).hasSize(8);
    }
}
