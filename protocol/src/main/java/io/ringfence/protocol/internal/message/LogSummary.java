package io.ringfence.protocol.internal.message;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.values.Standing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * A replica's last log entry and its group, as reported to a candidate.
 *
 * @param members the membership according to that log; empty if it never changed
 */
public record LogSummary(
        Standing from, EntryId last, Optional<Founding> founding, Optional<Members> members) {
    public LogSummary(Standing from, EntryId last, Optional<Founding> founding) {
        this(from, last, founding, Optional.empty());
    }

    public static LogSummary of(Response.ProbeAnswer m) {
        return new LogSummary(m.from(), m.last(), m.founding(), m.members());
    }

    public static LogSummary of(Response.Granted m) {
        return new LogSummary(m.from(), m.last(), m.founding(), m.members());
    }

    public static List<LogSummary> ofAll(SortedMap<ReplicaId, Response.ProbeAnswer> probed) {
        return probed.values().stream().map(LogSummary::of).toList();
    }

    boolean isBlank() {
        return last.equals(EntryId.ZERO);
    }

    /**
     * Whether a group can be recovered from this log: it is the recovery source's log, and no group
     * recovered from it has appended to it yet.
     */
    public boolean isOrigin() {
        if (isBlank() || from.isRecovering()) return false;
        return founding.isEmpty() || founding.get().origin().equals(last);
    }

    /** Whether this replica is the recovery source, and has not joined the new group yet. */
    public boolean isRecoverySource() {
        return isOrigin() && founding.isEmpty();
    }

    /**
     * The entry from which these replicas can bootstrap a group: zero if all logs are empty, or the
     * last entry of the only non-empty log, if that is a recovery source. Empty otherwise.
     */
    public static Optional<EntryId> origin(Collection<LogSummary> all) {
        List<LogSummary> origins = new ArrayList<>();
        boolean recovered = false;
        for (LogSummary h : all) {
            if (h.from().isRecovering() || (!h.isBlank() && !h.isOrigin())) return Optional.empty();
            if (h.isBlank() && h.hasJoined()) return Optional.empty();
            if (!h.isBlank()) origins.add(h);
            recovered |= h.founding().isPresent() && h.founding().get().isAnew();
        }
        // Replicas that were to receive the recovery source's log must not start without it.
        if (origins.isEmpty()) return recovered ? Optional.empty() : Optional.of(EntryId.ZERO);
        LogSummary origin = origins.get(0);
        boolean one = origins.size() == 1 && origin.isIntact(all);
        return one ? Optional.of(origin.last()) : Optional.empty();
    }

    /** Whether the replica joined an existing group, and is not an initial voter. */
    private boolean hasJoined() {
        return founding.isPresent() && !founding.get().names(from.replica(), from.incarnation());
    }

    /**
     * Whether all initial voters of this replica's group are present in their original
     * incarnations. If one has lost its disk, that disk may have held entries, so only an operator
     * may abandon the group. Other replicas do not matter: they only wait to join.
     */
    private boolean isIntact(Collection<LogSummary> all) {
        if (founding.isEmpty()) return true;
        Set<ReplicaId> left = new TreeSet<>(founding.get().voters().keySet());
        for (LogSummary h : all) {
            Standing by = h.from();
            if (founding.get().names(by.replica(), by.incarnation())) left.remove(by.replica());
        }
        return left.isEmpty();
    }
}
