package io.ringfence.protocol.message;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Founding;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Standing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * The end of a replica's log and the group that it belongs to, as it tells a candidate.
 *
 * @param members as that log names them; empty in a group whose members never changed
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
     * Its log is what a group may be founded from: all of a group that is given up, and nothing of
     * one that was founded from it since.
     */
    public boolean isOrigin() {
        if (isBlank() || from.isRecovering()) return false;
        return founding.isEmpty() || founding.get().origin().equals(last);
    }

    /** Chosen by its operator, and of no group since. */
    public boolean isApart() {
        return isOrigin() && founding.isEmpty();
    }

    /**
     * The last entry from which these replicas can found a group: zero when all logs are empty, or
     * the last entry of the only log that is not. Empty when neither is the case.
     */
    public static Optional<EntryId> origin(Collection<LogSummary> all) {
        List<LogSummary> origins = new ArrayList<>();
        boolean anew = false;
        for (LogSummary h : all) {
            if (h.from().isRecovering() || (!h.isBlank() && !h.isOrigin())) return Optional.empty();
            if (h.isBlank() && h.hasJoined()) return Optional.empty();
            if (!h.isBlank()) origins.add(h);
            anew |= h.founding().isPresent() && h.founding().get().isAnew();
        }
        // A replica that was to receive the chosen log does not start without it.
        if (origins.isEmpty()) return anew ? Optional.empty() : Optional.of(EntryId.ZERO);
        LogSummary origin = origins.get(0);
        boolean one = origins.size() == 1 && origin.isIntact(all);
        return one ? Optional.of(origin.last()) : Optional.empty();
    }

    /** It was told of a group that exists, and has received nothing of it yet. */
    private boolean hasJoined() {
        return founding.isPresent() && !founding.get().names(from.replica(), from.incarnation());
    }

    /**
     * A founding that all accepted may have entries, which a disk lost since held: then it is given
     * up by its operator, and never by itself. All that it names have to be there. Who else is has
     * no say: it only waits to join.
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
