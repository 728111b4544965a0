package io.ringfence.persistence;

import io.ringfence.persistence.internal.codec.RingfenceSerializer;
import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.message.ClockReading;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.LogRoom;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.session.Remembered;
import io.ringfence.protocol.internal.session.Session;
import io.ringfence.protocol.internal.session.Sessions;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.values.Failure;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Readmission;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/** At least one value of each kind that has a codec, by the name of its golden file. */
public final class Samples {
    private static final RingfenceSerializer SERIALIZER = new RingfenceSerializer();

    static final ReplicaId R1 = ReplicaId.of("r1");
    static final ReplicaId R2 = ReplicaId.of("r2");
    static final Incarnation FIRST = Incarnation.first("9f2c");
    static final Incarnation THIRD = new Incarnation("77aa", 2);
    static final LeaderId L1 = new LeaderId(R1, "L1");
    static final LeaderId L2 = new LeaderId(R2, "L2");
    static final Term TERM = Term.of(7);
    static final Roster ROSTER = Roster.of("orders", "r1", "r2");
    static final Founding FOUNDING =
            new Founding(
                    new GroupId("orders", "b00c"),
                    Term.of(3),
                    new TreeMap<>(Map.of(R1, FIRST, R2, THIRD)));
    static final Founding ANEW =
            new Founding(
                    new GroupId("orders", "ae3f"),
                    Term.of(9),
                    new TreeMap<>(Map.of(R1, FIRST, R2, THIRD)),
                    EntryId.of(7, 45));

    static final Standing VOTER = new Standing(R1, FIRST, Standing.Kind.VOTER);

    static final Standing PATIENT = new Standing(R2, THIRD, Standing.Kind.RECOVERING);
    static final Standing UNFOUNDED = new Standing(R2, THIRD, Standing.Kind.UNFOUNDED);
    static final Members MEMBERS =
            new Members(
                    new TreeMap<>(Map.of(R1, FIRST, ReplicaId.of("r3"), Incarnation.first("c0de"))),
                    new TreeMap<>(Map.of(R1, FIRST, R2, THIRD)),
                    new TreeMap<>(
                            Map.of(
                                    ReplicaId.of("r4"),
                                    Members.Aim.NONE,
                                    ReplicaId.of("r5"),
                                    Members.Aim.TO_VOTE,
                                    ReplicaId.of("r6"),
                                    Members.Aim.toReplace(R1))));
    static final EntryId PREVIOUS = EntryId.of(4, 41);
    static final Index COMMIT = Index.of(40);
    static final StreamId STREAM = new StreamId(12);
    static final Round ROUND = new Round(99);
    static final Snapshot SNAPSHOT =
            new Snapshot(
                    new LogPosition(
                            EntryId.of(3, 2),
                            1_700_000_000_001L,
                            987,
                            List.of(new Readmission(R2, THIRD, EntryId.of(3, 2)))),
                    new Digest("00112233445566778899aabbccddeeff"),
                    new Digest(7, "fedcba98"),
                    new Digest("0123456789abcdef"),
                    3,
                    786_433);

    /** From a group whose membership changed. */
    static final Snapshot CHANGED =
            new Snapshot(
                    new LogPosition(
                            EntryId.of(3, 2),
                            1_700_000_000_001L,
                            987,
                            List.of(),
                            Optional.of(new NamedMembers(MEMBERS, EntryId.of(3, 1))),
                            0,
                            List.of(),
                            0,
                            0),
                    SNAPSHOT.chain(),
                    SNAPSHOT.state(),
                    SNAPSHOT.content(),
                    3,
                    786_433);

    /** From a group that was recovered from existing data. */
    static final Snapshot BEGUN =
            new Snapshot(
                    stamped(SNAPSHOT.position().movedTo(EntryId.of(9, 99)), 1_700_000_000_002L),
                    SNAPSHOT.chain(),
                    SNAPSHOT.state(),
                    SNAPSHOT.content(),
                    3,
                    786_433);

    /** From a group with an active state machine version. */
    static final Snapshot VERSIONED =
            new Snapshot(
                    new LogPosition(
                            EntryId.of(3, 2),
                            1_700_000_000_001L,
                            987,
                            List.of(),
                            Optional.of(new NamedMembers(MEMBERS, EntryId.of(3, 1))),
                            2,
                            List.of(),
                            0,
                            0),
                    SNAPSHOT.chain(),
                    SNAPSHOT.state(),
                    SNAPSHOT.content(),
                    3,
                    786_433);

    static final SessionLimits LIMITS = new SessionLimits(3_600_000, 1_000, 512, 262_144);

    private Samples() {}

    private static LogPosition stamped(LogPosition p, long stampMillis) {
        return new LogPosition(
                p.id(),
                stampMillis,
                p.totalBytes(),
                p.readmissions(),
                p.members(),
                p.version(),
                p.gaps(),
                0,
                0);
    }

    /** One session with each kind of cached result, and one with none. */
    static Sessions sessions() {
        List<Session.Answer> answers =
                List.of(
                        new Session.Answer(
                                9, new Remembered.Kept(EntryId.of(7, 43), Payload.utf8("reply"))),
                        new Session.Answer(10, new Remembered.Failed("it threw")),
                        new Session.Answer(12, new Remembered.Lost("too large")));
        return Sessions.of(
                List.of(
                        new Session(EntryId.of(7, 42), LIMITS, 1_700_000_000_000L, 9, answers),
                        new Session(EntryId.of(7, 44), LIMITS, 1_700_000_000_001L, 1, List.of())));
    }

    public static Map<String, Event> events() {
        Map<String, Event> all =
                byName(
                        new Event.Started(FIRST),
                        new Event.TermAdvanced(TERM),
                        new Event.VoteGranted(TERM, L1),
                        new Event.GroupFounded(FOUNDING),
                        new Event.EntriesAppended(PREVIOUS, EntrySamples.entries(), COMMIT),
                        new Event.Quarantined("entry 6/43 contradicts the log here — \u2717"),
                        new Event.RebuildStarted(FOUNDING),
                        new Event.Rebuilt(EntryId.of(7, 45)),
                        new Event.Joined(FOUNDING, EntryId.of(7, 45)),
                        new Event.SnapshotTaken(SNAPSHOT, EntryId.of(3, 1)),
                        new Event.SnapshotInstalled(SNAPSHOT),
                        new Event.SnapshotRefused(SNAPSHOT.id(), "chunk 2 is missing"),
                        new Event.SetApart(FOUNDING.group(), THIRD, TERM));
        all.put("GroupFounded-anew", new Event.GroupFounded(ANEW));
        all.put("Quarantined-keeps", new Event.Quarantined("the group lost 1/11", true));
        all.put("Quarantined-nonce", new Event.Quarantined("gone back", false, Optional.of("n2")));
        all.put(
                "SetApart-anew",
                new Event.SetApart(FOUNDING.group(), THIRD, TERM, EntryId.of(TERM.value(), 99)));
        all.put("SnapshotInstalled-anew", new Event.SnapshotInstalled(BEGUN));
        all.put("SnapshotTaken-members", new Event.SnapshotTaken(CHANGED, EntryId.of(3, 1)));
        all.put("SnapshotInstalled-members", new Event.SnapshotInstalled(CHANGED));
        all.put(
                "EntriesAppended-members",
                new Event.EntriesAppended(PREVIOUS, EntrySamples.changingEntries(), COMMIT));
        all.put("SnapshotTaken-version", new Event.SnapshotTaken(VERSIONED, EntryId.of(3, 1)));
        DataFormatSamples.addEvents(all);
        all.put(
                "EntriesAppended-decisions",
                new Event.EntriesAppended(PREVIOUS, EntrySamples.decidedEntries(), COMMIT));
        all.put(
                "EntriesAppended-sessions",
                new Event.EntriesAppended(PREVIOUS, EntrySamples.sessionEntries(), COMMIT));
        all.put(
                "EntriesAppended-end-of-sessions",
                new Event.EntriesAppended(PREVIOUS, EntrySamples.endOfSessionEntries(), COMMIT));
        return all;
    }

    static Map<String, Message> messages() {
        Map<String, Message> all =
                byName(
                        new Message.Probe(new Nonce(-5), L1, ROSTER),
                        new Message.RequestVote(TERM, L1, ROSTER),
                        new Message.Found(TERM, L1, FOUNDING),
                        new Message.FetchLog(TERM, L1, THIRD, EntryId.of(6, 43), PREVIOUS, 64, 900),
                        new Message.OpenStream(
                                TERM, L1, STREAM, FOUNDING, Optional.empty(), Optional.empty()),
                        new Message.Append(
                                TERM,
                                L1,
                                STREAM,
                                PREVIOUS,
                                EntrySamples.entries(),
                                COMMIT,
                                ROUND,
                                false,
                                0),
                        new Response.ProbeAnswer(
                                VOTER,
                                TERM,
                                L1,
                                new Nonce(-5),
                                PREVIOUS,
                                Optional.of(L2),
                                Optional.of(FOUNDING),
                                Optional.empty()),
                        new Response.Granted(
                                VOTER,
                                TERM,
                                L1,
                                PREVIOUS,
                                Optional.of(SNAPSHOT),
                                COMMIT,
                                Optional.of(FOUNDING),
                                Optional.empty(),
                                Optional.empty()),
                        new Message.InstallSnapshot(TERM, L1, STREAM, SNAPSHOT, R2, false),
                        new Message.Quarantine(
                                TERM, L1, STREAM, "it differs from r1 and r3", Optional.empty()),
                        new Message.HoldVote(TERM, L1, STREAM, ROUND, 1_000),
                        new Response.VoteHeld(VOTER, TERM, L1, STREAM, ROUND),
                        new SnapshotChunkMessage.FetchChunk(R2, TERM, L1, SNAPSHOT.id(), 0),
                        new SnapshotChunkMessage.ChunkFetched(
                                R1, TERM, L1, SNAPSHOT.id(), 2, Payload.utf8("bytes")),
                        new SnapshotChunkMessage.ChunkRefused(
                                R1, TERM, L1, SNAPSHOT.id(), 2, "it is gone"),
                        new Response.SnapshotProgress(
                                PATIENT, TERM, L1, STREAM, SNAPSHOT.id(), R1, 2, Optional.empty()),
                        new Response.VoteTaken(VOTER, TERM, L1, L2),
                        new Response.Fenced(VOTER, TERM, L1, Boundary.APPLY, Term.of(6)),
                        new Response.Refused(
                                PATIENT, TERM, L1, Boundary.FETCH, "a patient hands out no log"),
                        new Response.FoundAccepted(
                                VOTER, TERM, L1, FOUNDING.group(), 0, 0, TypeShape.NONE, false),
                        new Response.LogFetched(VOTER, TERM, L1, PREVIOUS, EntrySamples.entries()),
                        new Response.FetchMismatch(
                                VOTER, TERM, L1, PREVIOUS, Index.of(38), LogPosition.ZERO),
                        new Response.StreamOpened(
                                VOTER, TERM, L1, STREAM, PREVIOUS, COMMIT, Program.VOTER),
                        new Response.StreamUnknown(VOTER, TERM, L1, STREAM),
                        new Response.Appended(
                                VOTER, TERM, L1, STREAM, Index.of(45), ROUND, Report.NONE),
                        new Response.Mismatch(VOTER, TERM, L1, STREAM, Index.of(38), ROUND));
        all.put(
                "Appended-report",
                new Response.Appended(
                        VOTER,
                        TERM,
                        L1,
                        STREAM,
                        Index.of(45),
                        ROUND,
                        new Report(List.of(SNAPSHOT.fingerprint()), Optional.of(SNAPSHOT))));
        ClockReading clock = new ClockReading(1_700_000_000_003L, OptionalLong.of(4_000), 0);
        all.put("Granted-clock", ((Response.Granted) all.get("Granted")).with(clock));
        all.put(
                "Appended-clock",
                ((Response.Appended) all.get("Appended"))
                        .with(new ClockReading(clock.wallMillis(), OptionalLong.empty(), 0)));
        all.put(
                "Appended-heap",
                ((Response.Appended) all.get("Appended"))
                        .with(new HeapReading(HeapLevel.FULL, 370 << 20, 512 << 20, 358 << 20)));
        LogRoom room = new LogRoom(3 << 20, new LogLimit(40 << 20, true));
        all.put(
                "Appended-room",
                new Response.Appended(
                        VOTER,
                        TERM,
                        L1,
                        STREAM,
                        Index.of(45),
                        ROUND,
                        new Report(
                                List.of(),
                                Optional.empty(),
                                false,
                                Optional.empty(),
                                false,
                                room)));
        all.put("Appended-disk-pace", pacedWithFullDisk());
        all.put(
                "Appended-restoring",
                new Response.Appended(
                        VOTER,
                        TERM,
                        L1,
                        STREAM,
                        Index.of(45),
                        ROUND,
                        new Report(List.of(), Optional.empty(), true)));
        all.put(
                "OpenStream-cures",
                new Message.OpenStream(
                        TERM, L1, STREAM, FOUNDING, Optional.of(THIRD), Optional.empty()));
        all.put(
                "OpenStream-joins",
                new Message.OpenStream(
                        TERM, L1, STREAM, FOUNDING, Optional.empty(), Optional.of(PREVIOUS)));
        all.put("Probe-joining", new Message.Probe(new Nonce(-5), L1, Roster.joining("orders")));
        all.put(
                "StreamOpened-reader",
                new Response.StreamOpened(
                        VOTER, TERM, L1, STREAM, PREVIOUS, COMMIT, new Program(true, 0)));
        all.put(
                "StreamOpened-version",
                new Response.StreamOpened(
                        VOTER, TERM, L1, STREAM, PREVIOUS, COMMIT, new Program(false, 2)));
        all.put(
                "FoundAccepted-version",
                new Response.FoundAccepted(
                        VOTER, TERM, L1, FOUNDING.group(), 2, 0, TypeShape.NONE, false));
        all.put(
                "InstallSnapshot-version",
                new Message.InstallSnapshot(TERM, L1, STREAM, VERSIONED, R2, false));
        DataFormatSamples.addMessages(all);
        Optional<Snapshot> copy = Optional.of(SNAPSHOT.withCopyOf(Optional.of(R1)));
        all.put(
                "Appended-comparable",
                new Response.Appended(
                        PATIENT,
                        TERM,
                        L1,
                        STREAM,
                        Index.of(45),
                        ROUND,
                        new Report(
                                List.of(),
                                copy,
                                false,
                                Optional.empty(),
                                true,
                                LogRoom.UNLIMITED)));
        all.put(
                "InstallSnapshot-confirmed",
                new Message.InstallSnapshot(TERM, L1, STREAM, SNAPSHOT, R2, true));
        all.put(
                "Quarantine-of",
                new Message.Quarantine(
                        TERM, L1, STREAM, "it differs", Optional.of(PATIENT.incarnation())));
        all.put(
                "Appended-halted",
                new Response.Appended(
                        VOTER,
                        TERM,
                        L1,
                        STREAM,
                        Index.of(45),
                        ROUND,
                        new Report(
                                List.of(),
                                Optional.empty(),
                                true,
                                Optional.of("it needs a later release"),
                                false,
                                LogRoom.UNLIMITED)));
        all.put(
                "ProbeAnswer-members",
                new Response.ProbeAnswer(
                        VOTER,
                        TERM,
                        L1,
                        new Nonce(-5),
                        PREVIOUS,
                        Optional.empty(),
                        Optional.of(FOUNDING),
                        Optional.of(MEMBERS)));
        all.put(
                "Granted-members",
                new Response.Granted(
                        VOTER,
                        TERM,
                        L1,
                        PREVIOUS,
                        Optional.empty(),
                        COMMIT,
                        Optional.of(FOUNDING),
                        Optional.of(MEMBERS),
                        Optional.empty()));
        all.put(
                "InstallSnapshot-members",
                new Message.InstallSnapshot(TERM, L1, STREAM, CHANGED, R2, false));
        all.put("Found-anew", new Message.Found(Term.of(9), L1, ANEW));
        all.put(
                "FetchMismatch-base",
                new Response.FetchMismatch(
                        VOTER, TERM, L1, PREVIOUS, Index.of(38), SNAPSHOT.position()));
        all.put(
                "SnapshotProgress-trouble",
                new Response.SnapshotProgress(
                        PATIENT,
                        TERM,
                        L1,
                        STREAM,
                        SNAPSHOT.id(),
                        R1,
                        0,
                        Optional.of("r1 does not hold it")));
        all.put(
                "Append-heartbeat",
                new Message.Append(TERM, L1, STREAM, PREVIOUS, List.of(), COMMIT, ROUND, false, 0));
        all.put(
                "ProbeAnswer-blank",
                new Response.ProbeAnswer(
                        UNFOUNDED,
                        Term.ZERO,
                        L1,
                        new Nonce(0),
                        EntryId.ZERO,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
        all.put(
                "Granted-blank",
                new Response.Granted(
                        UNFOUNDED,
                        TERM,
                        L1,
                        EntryId.ZERO,
                        Optional.empty(),
                        Index.ZERO,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
        return all;
    }

    public static Map<String, ReplicaState> states() {
        ReplicaState founded =
                ReplicaState.blank(R1)
                        .apply(new Event.Started(FIRST))
                        .apply(new Event.VoteGranted(Term.of(3), L1))
                        .apply(new Event.GroupFounded(FOUNDING));
        List<Entry> first =
                List.of(
                        Entry.of(EntryId.of(3, 1), 1_700_000_000_000L, new Content.NoOp()),
                        Entry.of(EntryId.of(3, 2), 1_700_000_000_001L, EntrySamples.command("x")));
        ReplicaState writing =
                founded.apply(new Event.EntriesAppended(EntryId.ZERO, first, Index.of(1)));
        Map<String, ReplicaState> states = new TreeMap<>();
        states.put("FollowerState", writing);
        ReplicaState installed = founded.apply(new Event.SnapshotInstalled(SNAPSHOT));
        List<Entry> rest =
                List.of(Entry.of(EntryId.of(3, 3), 1_700_000_000_002L, new Content.NoOp()));
        states.put(
                "FollowerState-snapshot",
                installed.apply(new Event.EntriesAppended(EntryId.of(3, 2), rest, Index.of(2))));
        ReplicaState longer =
                installed.apply(new Event.EntriesAppended(EntryId.of(3, 2), rest, Index.of(3)));
        Snapshot newer =
                new Snapshot(
                        longer.log().position(Index.of(3)),
                        new Digest("ffeeddccbbaa99887766554433221100"),
                        new Digest(7, "89abcdef"),
                        new Digest("fedcba9876543210"),
                        1,
                        4_711);
        ReplicaState spare = longer.apply(new Event.SnapshotTaken(newer, EntryId.of(3, 2)));
        states.put("FollowerState-before", spare);
        states.put(
                "FollowerState-refused",
                spare.apply(new Event.SnapshotRefused(newer.id(), "chunk 0 is corrupt")));
        states.put("FollowerState-blank", ReplicaState.blank(R1));
        states.put(
                "FollowerState-joined",
                ReplicaState.blank(R1)
                        .apply(new Event.Started(FIRST))
                        .apply(new Event.Joined(FOUNDING, EntryId.of(3, 2)))
                        .apply(new Event.SnapshotInstalled(CHANGED)));
        states.put("FollowerState-version", founded.apply(new Event.SnapshotInstalled(VERSIONED)));
        states.put(
                "FollowerState-format",
                founded.apply(new Event.SnapshotInstalled(DataFormatSamples.SNAPSHOT)));
        states.put(
                "FollowerState-steps",
                founded.apply(new Event.SnapshotInstalled(DataFormatSamples.AFTER_STEPS)));
        states.put(
                "FollowerState-shape",
                founded.apply(new Event.SnapshotInstalled(DataFormatSamples.SHAPED)));
        states.put(
                "FollowerState-quarantined",
                writing.apply(new Event.TermAdvanced(TERM))
                        .apply(new Event.Quarantined("digests differ at 2"))
                        .apply(new Event.RebuildStarted(FOUNDING)));
        states.put(
                "FollowerState-keeps",
                writing.apply(new Event.Quarantined("the group lost 1/11", true)));
        states.put(
                "FollowerState-apart",
                writing.apply(new Event.SetApart(FOUNDING.group(), THIRD, TERM)));
        return states;
    }

    /** Messages that never leave their node. */
    static List<Message> locals() {
        return List.of(
                new Local.Start("9f2c"),
                new Local.Recovered(),
                new Local.FoundAnew("77ab", false, 0),
                new Local.RestoreBackup("77ac", FOUNDING, SNAPSHOT),
                new Local.LocalReplicaFailed(new Failure.Transient("away")),
                new Local.FingerprintTaken(SNAPSHOT.fingerprint()),
                new Local.SnapshotWritten(SNAPSHOT),
                new Local.ChunksFound(SNAPSHOT.id(), 2),
                new Local.ChunkStored(SNAPSHOT.id(), 1),
                new Local.SnapshotChecked(SNAPSHOT.id(), Optional.empty()),
                new Local.SnapshotLost(SNAPSHOT.id(), "chunk 1 is gone"),
                new Local.Tick(1, 2, 3),
                new Local.MarkSnapshot(8),
                new Local.Activate(9),
                new Local.MarkKind(9, KindMarks.Change.parse("FLOOR cart 2")),
                new Local.GroupRelease(2, 4, DataFormatSamples.SHAPE, List.of("r3")),
                new Local.Promote(),
                new Local.Propose(1, Payload.utf8("x")),
                new Local.OpenSession(1, LIMITS),
                new Local.CloseSession(1, EntryId.of(7, 42)),
                new Local.LeaseRead(2, 3, 4),
                new Local.EndLease(),
                new Local.Hold(),
                new Local.Release(),
                new Local.Read(2),
                new MembershipMessage.ReplicasPresent(new TreeSet<>(List.of(R1))),
                new MembershipMessage.LeaderNodeLost(R1),
                new MembershipMessage.LeaderResigned(L2),
                new MembershipMessage.ChangeMembers(1, MemberChange.add("r4"), Optional.empty()),
                new MachineMessage.StateTaken(EntryId.of(7, 42), SpeculativeState.COMMANDS),
                new MachineMessage.Acknowledge(
                        1, new Acknowledgement("out", EventId.ZERO), Optional.empty()),
                new MachineMessage.Halted(EntryId.of(7, 42), "it needs a later release"));
    }

    /** Uses the kind in the manifest, which may differ from the class name. */
    @SafeVarargs
    private static <T> Map<String, T> byName(T... values) {
        Map<String, T> all = new TreeMap<>();
        for (T value : values) {
            String manifest = SERIALIZER.manifest(value);
            all.put(manifest.substring(manifest.indexOf(':') + 1), value);
        }
        return all;
    }

    private static Response pacedWithFullDisk() {
        LogRoom room = new LogRoom(3 << 20, new LogLimit(40 << 20, false, 9 << 20));
        Report report =
                new Report(List.of(), Optional.empty(), false, Optional.empty(), false, room);
        HeapReading.Disk disk = new HeapReading.Disk("data/entities", 100 << 20, 120 << 20);
        return new Response.Appended(VOTER, TERM, L1, STREAM, Index.of(45), ROUND, report)
                .with(HeapReading.ROOM.with(HeapLevel.FULL, disk));
    }
}
