package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.SnapshotSkipping;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.session.Decider;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.session.Sessions;
import io.ringfence.protocol.internal.values.Follower;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.LeaderSettings;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The leader under test, at r1: its state, and the actions of its last step. */
public final class LeaderFixture {
    /** Batches of 3 entries, 2 appends in flight, 12 entries pending. */
    public static final LeaderSettings SETTINGS =
            new LeaderSettings(1_000, 1_000, 100, 300, 50, 3, 2_048, 2, 12, 8_192, 1_024);

    private LeaderRules rules;
    private LeaderState state;
    private List<LeaderAction> actions = List.of();
    private long nowMillis;
    private long wallMillis = 1_000_000;
    private long chance;

    private LeaderFixture(Roster roster, SnapshotSettings snapshots) {
        state = LeaderState.blank(roster, R1, SETTINGS);
        rules = new LeaderRules(SafetyRules.ALL, snapshots, 0);
    }

    /** Before its first tick. */
    public static LeaderFixture blank() {
        return blank(Replicas.ROSTER);
    }

    public static LeaderFixture blank(Roster roster) {
        return new LeaderFixture(roster, SnapshotSettings.OFF);
    }

    /** A leader that has sent its pre-vote. */
    public static LeaderFixture probing() {
        return blank().after(1);
    }

    static LeaderFixture probing(SnapshotSettings snapshots) {
        return new LeaderFixture(Replicas.ROSTER, snapshots).after(1);
    }

    /** A leader that requests votes for term 5, after a pre-vote whose highest term was 4. */
    public static LeaderFixture campaigning() {
        return campaigning(SnapshotSettings.OFF);
    }

    static LeaderFixture campaigning(SnapshotSettings snapshots) {
        LeaderFixture scene = probing(snapshots);
        return scene.on(scene.probeAnswer(asVoter(R1), 4)).on(scene.probeAnswer(asVoter(R2), 3));
    }

    /** A leader elected in term 5 by r1 and r2, which has adopted that log from r1. */
    public static LeaderFixture fencing(String log) {
        return fencing(log, SnapshotSettings.OFF);
    }

    static LeaderFixture fencing(String log, SnapshotSettings snapshots) {
        return campaigning(snapshots).adopting(Replicas.entries(log));
    }

    /** Sets the maximum number of appends in flight. */
    LeaderFixture withWindow(int window) {
        LeaderSettings wide =
                new LeaderSettings(1_000, 1_000, 100, 300, 50, 3, 2_048, window, 12, 8_192, 1_024);
        state =
                LeaderStateBuilder.builder(state)
                        .seat(new LeaderState.Seat(state.seat().roster(), R1, wide))
                        .build();
        return this;
    }

    /** The next decisions become entries of that size, however small their commands are. */
    LeaderFixture withEntriesOf(int bytes) {
        Decider<String> large =
                (none, command, version) ->
                        new EncodedDecision<>(
                                List.of(Payload.wrap(new byte[bytes])),
                                Payload.EMPTY,
                                Optional.empty(),
                                none,
                                List.of(),
                                EntryEffects.NONE);
        var ahead =
                new DecidingState<>(
                        large, "", Sessions.NONE, Feature.HIGHEST_FORMAT, PendingEffects.NONE, 0);
        state =
                LeaderStateBuilder.builder(state)
                        .replication(Optional.of(replication().with(ahead)))
                        .build();
        return this;
    }

    /** Turns the group into one that was recovered from that entry. */
    LeaderFixture recoveredFrom(String origin) {
        Founding f = replication().founding();
        Founding recovered = new Founding(f.group(), state.term(), f.voters(), id(origin));
        state = state.with(ReplicationBuilder.builder(replication()).founding(recovered).build());
        return this;
    }

    /** A fencing leader with an event-sourced state machine. */
    static LeaderFixture fencingWithEvents(String log) {
        return campaigning().withEvents().adopting(Replicas.entries(log));
    }

    LeaderFixture withEvents() {
        rules =
                LeaderRules.of(
                        SnapshotSettings.OFF,
                        SnapshotSkipping.NONE,
                        new Follower.Times(1_000, 0),
                        Optional.empty());
        return this;
    }

    /** r1 and r2 elect this candidate, and have that log. */
    LeaderFixture adopting(List<Entry> log) {
        String last = Log.EMPTY.append(log).lastId().toString();
        on(granted(asVoter(R1), last)).on(granted(asVoter(R2), last));
        if (!log.isEmpty()) {
            on(new Response.LogFetched(asVoter(R1), state.term(), state.id(), EntryId.ZERO, log));
        }
        assertThat(phase()).isEqualTo(LeaderPhase.FENCING);
        return this;
    }

    /** A fencing leader after that many failed attempts. */
    static LeaderFixture fencing(String log, int failures) {
        LeaderFixture scene = fencing(log);
        RetryState retryState = new RetryState(failures, Optional.empty(), 0);
        scene.state = scene.state.with(retryState);
        return scene;
    }

    /** A leader whose no-op entry all replicas have acknowledged, with nothing in flight. */
    public static LeaderFixture serving(String log) {
        return serving(log, SnapshotSettings.OFF);
    }

    static LeaderFixture serving(String log, SnapshotSettings snapshots) {
        return serving(log, snapshots, List.of(R1, R2, R3));
    }

    /** A serving leader to which only the given replicas have responded. */
    static LeaderFixture serving(String log, SnapshotSettings snapshots, List<ReplicaId> there) {
        LeaderFixture scene = fencing(log, snapshots);
        String last = Replicas.log(log).lastId().toString();
        for (ReplicaId each : there) scene.opened(asVoter(each), last);
        for (ReplicaId each : there) scene.acknowledged(each, scene.lastIndex());
        assertThat(scene.phase()).isEqualTo(LeaderPhase.SERVING);
        return scene;
    }

    /** Turns on lease reads. */
    LeaderFixture leasing(long leaseMillis) {
        rules = new LeaderRules(SafetyRules.ALL, SnapshotSettings.OFF, leaseMillis);
        return this;
    }

    /**
     * A lease read {@code sinceMillis} after the last tick and a wall clock step of {@code jump}.
     */
    LeaderFixture leaseRead(long request, long sinceMillis, long jump) {
        long now = nowMillis + sinceMillis;
        return on(new Local.LeaseRead(request, now, wallMillis + sinceMillis + jump));
    }

    LeaderFixture held(Standing from, Round round) {
        return on(
                new Response.VoteHeld(
                        from, state.term(), state.id(), progress(from.replica()).stream(), round));
    }

    public LeaderFixture on(Message message) {
        return on(List.of(message));
    }

    LeaderFixture on(List<Message> atOnce) {
        LeaderDecision decision = rules.on(state, atOnce);
        state = decision.state();
        actions = decision.actions();
        return this;
    }

    /** Sends a tick that much later, with fresh random bits. */
    public LeaderFixture after(long millis) {
        nowMillis += millis;
        wallMillis += millis;
        chance++;
        return on(new Local.Tick(nowMillis, wallMillis, chance));
    }

    public LeaderFixture wallJumps(long millis) {
        wallMillis += millis;
        return after(0);
    }

    public LeaderFixture propose(long request) {
        return propose(request, 4);
    }

    public LeaderFixture propose(long request, int bytes) {
        return on(new Local.Propose(request, Payload.wrap(new byte[bytes])));
    }

    public LeaderFixture proposeAll(long... requests) {
        List<Message> all = new ArrayList<>();
        for (long request : requests) all.add(new Local.Propose(request, Payload.utf8("x")));
        return on(all);
    }

    public LeaderFixture mark(long request) {
        return on(new Local.MarkSnapshot(request));
    }

    /** The reads that the last step has allowed, without their times. */
    List<LeaderAction.AllowRead> allowedReads() {
        return actions(LeaderAction.AllowRead.class).stream()
                .map(read -> new LeaderAction.AllowRead(read.request(), read.at(), ReadTime.ZERO))
                .toList();
    }

    public LeaderFixture read(long request) {
        return on(new Local.Read(request));
    }

    public Response.ProbeAnswer probeAnswer(Standing from, long term) {
        return probeAnswer(from, term, "0/0", Optional.empty());
    }

    public Response.ProbeAnswer probeAnswer(
            Standing from, long term, String last, Optional<LeaderId> hears) {
        boolean unfounded = from.kind() == Standing.Kind.UNFOUNDED;
        return new Response.ProbeAnswer(
                from,
                Term.of(term),
                state.id(),
                state.election().nonce(),
                id(last),
                hears,
                unfounded ? Optional.empty() : Optional.of(FOUNDING),
                Optional.empty());
    }

    public Response.Granted granted(Standing from, String last) {
        boolean unfounded = from.kind() == Standing.Kind.UNFOUNDED;
        return granted(from, last, 0, unfounded ? Optional.empty() : Optional.of(FOUNDING));
    }

    public Response.Granted granted(
            Standing from, String last, long commit, Optional<Founding> founding) {
        return new Response.Granted(
                from,
                state.term(),
                state.id(),
                id(last),
                Optional.empty(),
                Index.of(commit),
                founding,
                Optional.empty(),
                Optional.empty());
    }

    public LeaderFixture fetched(ReplicaId from, String after, String entries) {
        return on(
                new Response.LogFetched(
                        asVoter(from),
                        state.term(),
                        state.id(),
                        id(after),
                        Replicas.entries(entries)));
    }

    public LeaderFixture opened(Standing from, String last) {
        return opened(from, last, Program.OLDEST);
    }

    LeaderFixture opened(Standing from, String last, Program program) {
        return on(
                new Response.StreamOpened(
                        from,
                        state.term(),
                        state.id(),
                        progress(from.replica()).stream(),
                        id(last),
                        Index.ZERO,
                        program));
    }

    /** Those replicas restart with that release, and have the whole log. */
    LeaderFixture restarted(Program program, ReplicaId... replicas) {
        for (ReplicaId each : replicas) {
            streamUnknown(each)
                    .opened(asVoter(each), replication().log().lastId().toString(), program);
        }
        return this;
    }

    public LeaderFixture acknowledged(ReplicaId from, long match) {
        return acknowledged(asVoter(from), match, Round.ZERO);
    }

    /** The replica confirms the newest round. */
    public LeaderFixture confirmed(ReplicaId from) {
        return acknowledged(asVoter(from), 0, state.reads().round());
    }

    public LeaderFixture acknowledged(Standing from, long match, Round round) {
        return on(
                new Response.Appended(
                        from,
                        state.term(),
                        state.id(),
                        progress(from.replica()).stream(),
                        Index.of(match),
                        round,
                        Report.NONE));
    }

    /** The replica acknowledges all entries, and its node has used 384 of 512 MiB. */
    LeaderFixture heap(ReplicaId from, HeapLevel level) {
        return heap(from, new HeapReading(level, 384 << 20, 512 << 20, 358 << 20));
    }

    LeaderFixture heap(ReplicaId from, HeapReading reading) {
        StreamId stream = progress(from).stream();
        Index last = Index.of(lastIndex());
        return on(
                new Response.Appended(
                                asVoter(from),
                                state.term(),
                                state.id(),
                                stream,
                                last,
                                Round.ZERO,
                                Report.NONE)
                        .with(reading));
    }

    LeaderFixture deciding(SpeculativeState ahead) {
        state = state.with(replication().ahead(replication().log().lastId(), ahead));
        return this;
    }

    /** The replica responds to a heartbeat with that report. */
    LeaderFixture reported(ReplicaId from, long match, Report report) {
        return reported(asVoter(from), match, report);
    }

    LeaderFixture reported(Standing from, long match, Report report) {
        return on(
                new Response.Appended(
                        from,
                        state.term(),
                        state.id(),
                        progress(from.replica()).stream(),
                        Index.of(match),
                        Round.ZERO,
                        report));
    }

    public LeaderFixture mismatched(Standing from, long hint) {
        return on(
                new Response.Mismatch(
                        from,
                        state.term(),
                        state.id(),
                        progress(from.replica()).stream(),
                        Index.of(hint),
                        Round.ZERO));
    }

    public LeaderFixture streamUnknown(ReplicaId from) {
        return on(
                new Response.StreamUnknown(
                        asVoter(from), state.term(), state.id(), progress(from).stream()));
    }

    public Response.Fenced fenced(ReplicaId by, long term) {
        return new Response.Fenced(
                asVoter(by), Term.of(term), state.id(), Boundary.APPLY, state.term());
    }

    public LeaderState state() {
        return state;
    }

    public LeaderPhase phase() {
        return state.phase();
    }

    public Replication replication() {
        return state.replication().orElseThrow();
    }

    public Progress progress(ReplicaId replica) {
        return replication().progress().get(replica);
    }

    public long commitIndex() {
        return replication().commitIndex().value();
    }

    public long lastIndex() {
        return replication().log().lastId().index().value();
    }

    public List<LeaderAction> actions() {
        return actions;
    }

    public <T extends LeaderAction> List<T> actions(Class<T> kind) {
        return actions.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    public List<Message> sentTo(ReplicaId to) {
        List<Message> messages = new ArrayList<>();
        for (LeaderAction.Send send : actions(LeaderAction.Send.class)) {
            if (send.to().equals(to)) messages.add(send.message());
        }
        return messages;
    }

    public <T extends Message> List<T> sentTo(ReplicaId to, Class<T> kind) {
        return sentTo(to).stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    public List<ServingState> published() {
        return actions(LeaderAction.Publish.class).stream()
                .map(LeaderAction.Publish::state)
                .toList();
    }

    /** Why the leader is not serving; fails if it is. */
    public String reason() {
        assertThat(state.serving()).isInstanceOf(ServingState.NotServing.class);
        return ((ServingState.NotServing) state.serving()).reason();
    }
}
