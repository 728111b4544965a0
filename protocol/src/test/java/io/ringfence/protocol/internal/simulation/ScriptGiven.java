package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogLines;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The script commands that prepare disks, and that inject messages from fictitious leaders. */
final class ScriptGiven {
    private ScriptGiven() {}

    /** The value of {@code key=value} among the words. */
    private static Optional<String> value(String[] w, String key) {
        for (String word : w) {
            if (word.startsWith(key + "=")) return Optional.of(word.substring(key.length() + 1));
        }
        return Optional.empty();
    }

    private static long number(String[] w, String key, long otherwise) {
        return value(w, key).map(Long::parseLong).orElse(otherwise);
    }

    private static EntryId id(String text) {
        String[] parts = text.split("/");
        return EntryId.of(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    }

    /** {@code roster=g:r1,r2,r3}: a node's configuration of the group. */
    static Roster roster(SimCluster world, String[] w) {
        Optional<String> text = value(w, "roster");
        if (text.isEmpty()) return world.rules().roster();
        String[] halves = text.get().split(":");
        return Roster.of(halves[0], halves[1].split(","));
    }

    /**
     * The bootstrap record that all given replicas share, except those with {@code group=other}.
     */
    private static Founding founding(SimCluster world, String[] w) {
        return SimOldLog.founding(world, value(w, "group").orElse(SimOldLog.GROUP));
    }

    /**
     * {@code given r1 term=5 vote=L1 log=1/1:x,5/2:y commit=1}: r1 starts with that on its disk, as
     * an initial voter.
     */
    static void write(SimCluster world, SimNode n, String[] w) {
        List<Event> events = new ArrayList<>();
        Term term = Term.of(number(w, "term", 0));
        Optional<String> vote = value(w, "vote");
        if (vote.isPresent()) {
            events.add(new Event.VoteGranted(term, leader(n.id, vote.get())));
        } else if (term.value() > 0) {
            events.add(new Event.TermAdvanced(term));
        }
        List<Entry> entries = entries(w, "log");
        if (!entries.isEmpty()) {
            Index commit = Index.of(number(w, "commit", 0));
            events.add(new Event.EntriesAppended(EntryId.ZERO, entries, commit));
        }
        SimOldLog.give(world, n, founding(world, w), events);
    }

    /**
     * {@code log=1/1:v5,1/2:x,1/3:-,1/4:r2+r3<r1+r2 stamp=1000}: entries with their commands.
     * {@code v5} activates data format 5, {@code -} is a no-op, and the last one changes the voters
     * r1 and r2 into r2 and r3.
     */
    private static List<Entry> entries(String[] w, String key) {
        List<Entry> entries = new ArrayList<>();
        String text = value(w, key).orElse("");
        long stamp = number(w, "stamp", SimOldLog.STAMP_MILLIS);
        for (String part : text.isEmpty() ? new String[0] : text.split(",")) {
            String[] halves = part.split(":");
            Content content = content(halves[1]);
            entries.add(Entry.of(id(halves[0]), stamp, content));
        }
        return entries;
    }

    private static Content content(String word) {
        if (word.equals("-")) return new Content.NoOp();
        if (word.matches("v\\d")) return new Content.VersionRaised(1, word.charAt(1) - '0');
        if (!word.matches("r\\d[r\\d+<]*")) return new Content.Command(Payload.utf8(word));
        String[] sides = word.split("<");
        SortedMap<ReplicaId, Incarnation> before = new TreeMap<>();
        if (sides.length > 1) before.putAll(lives(sides[1]));
        return new Content.MembersChanged(new Members(lives(sides[0]), before, new TreeMap<>()));
    }

    private static SortedMap<ReplicaId, Incarnation> lives(String replicas) {
        SortedMap<ReplicaId, Incarnation> lives = new TreeMap<>();
        for (String each : replicas.split("\\+")) {
            lives.put(ReplicaId.of(each), Incarnation.first(each + "i1"));
        }
        return lives;
    }

    /** {@code at=1/4}: a made-up snapshot, whose state no replica ever had. */
    private static Snapshot snapshot(String[] w) {
        EntryId at = id(value(w, "at").orElse("1/4"));
        LogPosition nowhere = new LogPosition(at, number(w, "stamp", 1_000), 0, List.of());
        return SimStore.describe(nowhere, false, 4, 4, SimStore.BYTES);
    }

    /** {@code change r1 add r4 r5}, {@code change r1 replace r2 with r4}. */
    static MemberChange change(String[] w) {
        String[] replicas = Arrays.copyOfRange(w, 3, w.length);
        return switch (w[2]) {
            case "add" -> MemberChange.add(replicas);
            case "promote" -> MemberChange.promote(replicas);
            case "remove" -> MemberChange.remove(replicas);
            case "demote" -> new MemberChange.Demote(ReplicaId.of(w[3]));
            case "replace" -> MemberChange.replace(w[3], w[5]);
            default -> throw new IllegalArgumentException("no change " + w[2]);
        };
    }

    /** The membership according to a replica's own log. */
    static String members(SimNode n) {
        return n.state
                .founding()
                .map(
                        f ->
                                n.id
                                        + " knows "
                                        + Describe.members(
                                                n.state.log().memberHistory().members(f)))
                .orElse(n.id + " is of no group");
    }

    /** What a replica holds. */
    static String log(SimNode n) {
        StringBuilder text = new StringBuilder(n.id + " holds");
        for (Entry e : held(n)) text.append(' ').append(LogLines.entry(e));
        return text.toString();
    }

    /** The replicated time of what a replica holds. */
    static String stamps(SimNode n) {
        StringBuilder text = new StringBuilder(n.id + " holds");
        for (Entry e : held(n)) text.append(' ').append(e.id()).append('@').append(e.stampMillis());
        return text.toString();
    }

    private static List<Entry> held(SimNode n) {
        Log log = n.state.log();
        return log.range(log.base().index().next(), log.lastId().index());
    }

    private static LeaderId leader(ReplicaId localReplica, String name) {
        return new LeaderId(localReplica, name);
    }

    /**
     * {@code say L1 r1 Append term=1 stream=1 after=1/1 entries=1/2:y commit=0}: sends that message
     * to r1 from a leader L1 that runs on none of the nodes.
     */
    static void say(SimCluster world, String[] w) {
        ReplicaId to = ReplicaId.of(w[2]);
        world.links().inject(to, to, message(world, leader(to, w[1]), w));
    }

    private static Message message(SimCluster world, LeaderId by, String[] w) {
        Term term = Term.of(number(w, "term", 0));
        StreamId stream = new StreamId(number(w, "stream", 1));
        EntryId after = value(w, "after").map(ScriptGiven::id).orElse(EntryId.ZERO);
        switch (w[3]) {
            case "Probe" -> {
                return new Message.Probe(new Nonce(number(w, "nonce", 1)), by, roster(world, w));
            }
            case "RequestVote" -> {
                return new Message.RequestVote(term, by, roster(world, w));
            }
            case "OpenStream" -> {
                return new Message.OpenStream(
                        term, by, stream, founding(world, w), Optional.empty(), Optional.empty());
            }
            case "Found" -> {
                return new Message.Found(term, by, founding(world, w));
            }
            case "FetchLog" -> {
                EntryId last = value(w, "last").map(ScriptGiven::id).orElse(EntryId.ZERO);
                Incarnation incarnation = Incarnation.first(w[2] + "i1");
                return new Message.FetchLog(term, by, incarnation, last, after, 100, 10_000);
            }
            case "Append" -> {
                return new Message.Append(
                        term,
                        by,
                        stream,
                        after,
                        entries(w, "entries"),
                        Index.of(number(w, "commit", 0)),
                        new Round(number(w, "round", 0)),
                        false,
                        0);
            }
            case "InstallSnapshot" -> {
                ReplicaId source = ReplicaId.of(value(w, "source").orElse("r1"));
                return new Message.InstallSnapshot(term, by, stream, snapshot(w), source, false);
            }
            case "ChunkFetched" -> {
                return new SnapshotChunkMessage.ChunkFetched(
                        by.replica(), term, by, snapshot(w).id(), 0, Payload.utf8("abc"));
            }
            case "HoldVote" -> {
                Round round = new Round(number(w, "round", 0));
                return new Message.HoldVote(term, by, stream, round, number(w, "millis", 1_000));
            }
            case "Quarantine" -> {
                return new Message.Quarantine(
                        term, by, stream, "somebody said so", Optional.empty());
            }
            default -> throw new IllegalArgumentException("no message " + w[3]);
        }
    }

    /** {@code present r1 r1,r2}: notifies the leader at r1 of the replicas in the cluster. */
    static Message present(String[] w) {
        TreeSet<ReplicaId> replicas = new TreeSet<>();
        if (w.length > 2) {
            for (String name : w[2].split(",")) replicas.add(ReplicaId.of(name));
        }
        return new MembershipMessage.ReplicasPresent(replicas);
    }

    /** {@code resigned r1 r2 L1}: notifies the leader at r1 that L1 at r2 has stepped down. */
    static Message resigned(String[] w) {
        return new MembershipMessage.LeaderResigned(new LeaderId(ReplicaId.of(w[2]), w[3]));
    }
}
