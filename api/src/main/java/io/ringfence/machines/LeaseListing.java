package io.ringfence.machines;

import io.ringfence.protocol.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pcollections.TreePMap;

/**
 * The leases that are held, in the order of their names. It is the reply to {@link ListLeases}.
 *
 * @param more whether more leases follow
 */
public record LeaseListing(List<Item> items, boolean more) implements SuiteReply {
    /** Limits the total size of names and holders, so that the reply fits into one message. */
    private static final int CHARS_MAX = 32 * 1024;

    public LeaseListing {
        items = List.copyOf(items);
    }

    /** A held lease. It expires in {@code expiresInMillis} unless it is renewed. */
    public record Item(String name, String holder, EntryId token, long expiresInMillis) {}

    static LeaseListing of(TreePMap<String, Lease> leases, long nowMillis, ListLeases q) {
        boolean resumes = q.after().compareTo(q.prefix()) >= 0;
        var tail = resumes ? leases.tailMap(q.after(), false) : leases.tailMap(q.prefix(), true);
        List<Item> items = new ArrayList<>();
        int chars = 0;
        for (Map.Entry<String, Lease> e : tail.entrySet()) {
            if (!e.getKey().startsWith(q.prefix())) break;
            Lease lease = e.getValue();
            if (lease.isExpired(nowMillis)) continue;
            chars += e.getKey().length() + lease.holder().length();
            if (items.size() == q.limit() || chars > CHARS_MAX) {
                return new LeaseListing(items, true);
            }
            long expiresInMillis = lease.expiresInMillis(nowMillis);
            items.add(new Item(e.getKey(), lease.holder(), lease.token(), expiresInMillis));
        }
        return new LeaseListing(items, false);
    }
}
