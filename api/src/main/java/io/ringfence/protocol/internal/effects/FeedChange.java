package io.ringfence.protocol.internal.effects;

import java.util.List;
import java.util.Optional;

/**
 * What one entry adds to the {@link Feed}, in the order of these fields. With it, the entry alone
 * yields its records.
 *
 * @param absent the new keys of {@link Feed#absent}, if the entry changes them
 * @param origin see {@link EntryEffects#origin}; 0 without records
 */
public record FeedChange(
        List<Subscription> subscribed,
        Optional<List<String>> absent,
        long origin,
        List<Append> appended) {
    public static final FeedChange NONE = new FeedChange(List.of(), 0, List.of());

    private static final int APPEND_BYTES = 40;

    /**
     * The records that one stream gets. Their ids are the first positions of the entry.
     *
     * @param stream its {@link FeedStream#number}
     * @param ordinal how many records the stream has had before
     * @param offset the {@link FeedStream#bytes} before
     */
    public record Append(int stream, long ordinal, long offset, int records, int bytes) {
        public Append {
            if (stream < 0 || ordinal < 0 || offset < 0 || records < 1 || bytes < 0) {
                throw new IllegalArgumentException("invalid records of the stream " + stream);
            }
        }
    }

    public FeedChange {
        subscribed = List.copyOf(subscribed);
        appended = List.copyOf(appended);
    }

    public FeedChange(List<Subscription> subscribed, long origin, List<Append> appended) {
        this(subscribed, Optional.empty(), origin, appended);
    }

    public boolean isEmpty() {
        return subscribed.isEmpty() && absent.isEmpty() && appended.isEmpty();
    }

    /** A bound on the bytes in an entry. Snapshot positions depend on it. */
    public int sizeBytes() {
        if (isEmpty()) return 0;
        int bytes = 16 + APPEND_BYTES * appended.size();
        for (int i = 0; i < subscribed.size(); i++) bytes += subscribed.get(i).sizeBytes();
        if (absent.isEmpty()) return bytes;
        return bytes + 8 + absent.get().stream().mapToInt(name -> 8 + 3 * name.length()).sum();
    }
}
