package io.ringfence.protocol;

import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Test fixtures: the replicas r1, r2 and r3 of one group, with their logs and states. */
public final class Replicas {
    public static final ReplicaId R1 = ReplicaId.of("r1");
    public static final ReplicaId R2 = ReplicaId.of("r2");
    public static final ReplicaId R3 = ReplicaId.of("r3");
    public static final Roster ROSTER = Roster.of("g", "r1", "r2", "r3");

    public static final LeaderId L1 = new LeaderId(R1, "L1");
    public static final LeaderId L2 = new LeaderId(R2, "L2");
    public static final LeaderId L3 = new LeaderId(R3, "L3");

    /** The bootstrap in term 1, with the first incarnation of each replica. */
    public static final Founding FOUNDING = founding("g1", 1);

    private Replicas() {}

    /** The first incarnation of a replica. */
    public static Incarnation incarnation(ReplicaId replica) {
        return Incarnation.first(replica + "i1");
    }

    /** A replica's incarnation after a wipe. */
    public static Incarnation secondIncarnation(ReplicaId replica) {
        return Incarnation.first(replica + "i2");
    }

    public static Founding founding(String nonce, long term) {
        return foundingOf(nonce, term, R1, R2, R3);
    }

    public static Founding foundingOf(String nonce, long term, ReplicaId... replicas) {
        TreeMap<ReplicaId, Incarnation> voters = new TreeMap<>();
        for (ReplicaId each : replicas) voters.put(each, incarnation(each));
        return new Founding(new GroupId("g", nonce), Term.of(term), voters);
    }

    public static EntryId id(String text) {
        int slash = text.indexOf('/');
        return EntryId.of(
                Long.parseLong(text.substring(0, slash)),
                Long.parseLong(text.substring(slash + 1)));
    }

    public static List<EntryId> ids(String text) {
        List<EntryId> ids = new ArrayList<>();
        for (String each : text.split(" ")) if (!each.isEmpty()) ids.add(id(each));
        return ids;
    }

    /** A command whose payload is its own id, and whose timestamp is its index. */
    public static Entry command(String text) {
        EntryId id = id(text);
        return Entry.of(id, id.index().value(), new Content.Command(Payload.utf8(text)));
    }

    /**
     * Like {@link #command}, but the first entry of a log activates the oldest format that runs.
     */
    public static Entry entry(String text) {
        EntryId id = id(text);
        return id.index().value() > 1
                ? command(text)
                : Entry.of(id, 1, new Content.VersionRaised(1, Feature.OLDEST_FORMAT));
    }

    public static Entry readmission(String text, ReplicaId replica, Incarnation incarnation) {
        EntryId id = id(text);
        return Entry.of(id, id.index().value(), new Content.Readmitted(replica, incarnation));
    }

    public static List<Entry> entries(String text) {
        List<Entry> entries = new ArrayList<>();
        for (String each : text.split(" ")) if (!each.isEmpty()) entries.add(entry(each));
        return entries;
    }

    /** A log of commands in that data format, which an activation at 1/1 starts unless it is 0. */
    public static List<Entry> entriesIn(int format, String text) {
        List<Entry> entries = entries(text);
        entries.set(
                0,
                format == 0
                        ? command("1/1")
                        : Entry.of(id("1/1"), 1, new Content.VersionRaised(1, format)));
        return entries;
    }

    /** A log of such entries, say {@code "1/1 1/2 2/3"}. */
    public static Log log(String text) {
        return Log.EMPTY.append(entries(text));
    }

    /** A log of commands alone, without a version or a data format. */
    public static Log commands(String text) {
        return Log.EMPTY.append(entriesIn(0, text));
    }

    /** The size of each command of {@link #log}, while its epoch and index have one digit. */
    public static final long ENTRY_BYTES = 67;

    /** A snapshot in 3 chunks of a log of commands that ends there, without readmissions. */
    public static Snapshot snapshot(String at) {
        EntryId id = id(at);
        long index = id.index().value();
        LogPosition position =
                new LogPosition(
                        id,
                        index,
                        entry("1/1").sizeBytes() + ENTRY_BYTES * (index - 1),
                        List.of(),
                        Optional.empty(),
                        1,
                        List.of(),
                        Feature.OLDEST_FORMAT,
                        0);
        return snapshot(position);
    }

    public static Snapshot snapshot(LogPosition position) {
        String digits = Long.toString(position.index().value() + 16, 16);
        String index = "0".repeat(digits.length() % 2) + digits;
        return new Snapshot(
                position,
                new Digest("c0" + index),
                new Digest("a0" + index),
                new Digest("b0" + index),
                3,
                300);
    }

    /** A replica that was started, and is in no group. */
    public static ReplicaState unfounded(ReplicaId replica) {
        return ReplicaState.blank(replica).apply(new Event.Started(incarnation(replica)));
    }

    /** A voter, at that term with no vote in it. */
    public static ReplicaState voter(ReplicaId replica, long term, String log) {
        return voter(replica, term, Optional.empty(), log, 0);
    }

    public static ReplicaState voter(
            ReplicaId replica, long term, Optional<LeaderId> vote, String log, long commit) {
        return new ReplicaState(
                replica,
                Optional.of(incarnation(replica)),
                Optional.of(FOUNDING),
                Optional.of(incarnation(replica)),
                EntryId.ZERO,
                ReplicaState.Recovery.NONE,
                Term.of(term),
                vote,
                log(log),
                Index.of(commit),
                KeptSnapshots.NONE);
    }

    /** A wiped replica whose rebuild has started: a second incarnation with an empty log. */
    public static ReplicaState recovering(ReplicaId replica, long term) {
        return ReplicaState.blank(replica)
                .apply(new Event.Started(secondIncarnation(replica)))
                .apply(new Event.VoteGranted(Term.of(term), L1))
                .apply(new Event.RebuildStarted(FOUNDING));
    }

    public static Standing asVoter(ReplicaId replica) {
        return new Standing(replica, incarnation(replica), Standing.Kind.VOTER);
    }

    public static Standing asUnfounded(ReplicaId replica) {
        return new Standing(replica, incarnation(replica), Standing.Kind.UNFOUNDED);
    }

    /** A replica that was wiped. */
    public static Standing asRecovering(ReplicaId replica) {
        return new Standing(replica, secondIncarnation(replica), Standing.Kind.RECOVERING);
    }

    /** That replica, once it was readmitted. */
    public static Standing asReadmitted(ReplicaId replica) {
        return new Standing(replica, secondIncarnation(replica), Standing.Kind.VOTER);
    }
}
