package io.ringfence.protocol.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.log.Committed;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.Follower;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;

/** A replica under test: its persistent state, its volatile state and its last decision. */
public final class ReplicaScene {
    static final long ELECTION_TIMEOUT_MILLIS = 1_000;

    /** A snapshot at every fourth entry, a tail of one entry, and two chunks in flight. */
    public static final SnapshotSettings SNAPSHOTS =
            new SnapshotSettings(4, 0, 2, 2, 10_000, 100_000, 2, 300);

    private ReplicaRules rules;
    private ReplicaState state;
    private VolatileState volatileState = VolatileState.NONE;
    private ReplicaDecision decision = ReplicaDecision.NOTHING;

    private ReplicaScene(ReplicaState state, SnapshotSettings settings) {
        this.state = state;
        this.rules = ReplicaRules.of(Replicas.ROSTER, ELECTION_TIMEOUT_MILLIS, settings);
    }

    public static ReplicaScene of(ReplicaState state) {
        return new ReplicaScene(state, SnapshotSettings.OFF);
    }

    /** With {@link #SNAPSHOTS}. */
    public static ReplicaScene taking(ReplicaState state) {
        return new ReplicaScene(state, SNAPSHOTS);
    }

    /** As {@link #following}, with snapshots. */
    public static ReplicaScene takingAndFollowing(long term, String log, long commit) {
        ReplicaScene scene =
                taking(Replicas.voter(Replicas.R2, term, Optional.of(Replicas.L1), log, commit));
        return scene.on(open(term, Replicas.L1, 1));
    }

    /** The voter r2, which voted for L1 and follows it on stream 1. */
    public static ReplicaScene following(long term, String log, long commit) {
        ReplicaState voter =
                Replicas.voter(Replicas.R2, term, Optional.of(Replicas.L1), log, commit);
        ReplicaScene scene = of(voter);
        scene.on(open(term, Replicas.L1, 1));
        return scene;
    }

    /** Enables lease reads with a lease of that length. */
    ReplicaScene leasing(long leaseMillis) {
        Follower.Times times = new Follower.Times(ELECTION_TIMEOUT_MILLIS, leaseMillis);
        rules = ReplicaRules.of(Replicas.ROSTER, times, SnapshotSettings.OFF);
        return this;
    }

    public static Message.RequestVote requestVote(long term, LeaderId leader) {
        return new Message.RequestVote(Term.of(term), leader, Replicas.ROSTER);
    }

    public static Message.OpenStream open(long term, LeaderId leader, long stream) {
        return new Message.OpenStream(
                Term.of(term),
                leader,
                new StreamId(stream),
                Replicas.FOUNDING,
                Optional.empty(),
                Optional.empty());
    }

    /** A handshake that lets that incarnation of a recovering replica drop its log. */
    public static Message.OpenStream recovery(
            long term, LeaderId leader, long stream, Incarnation life) {
        return new Message.OpenStream(
                Term.of(term),
                leader,
                new StreamId(stream),
                Replicas.FOUNDING,
                Optional.of(life),
                Optional.empty());
    }

    public static Message.Append append(
            long term, LeaderId leader, String previous, String entries, long commit) {
        return append(term, leader, previous, Replicas.entries(entries), commit);
    }

    public static Message.Append append(
            long term, LeaderId leader, String previous, List<Entry> entries, long commit) {
        return new Message.Append(
                Term.of(term),
                leader,
                new StreamId(1),
                Replicas.id(previous),
                entries,
                Index.of(commit),
                Round.ZERO,
                false,
                0);
    }

    /** Decides, folds the events and updates the volatile state. Other actions are not run. */
    public ReplicaScene on(Message message) {
        return on(List.of(message));
    }

    /** As {@link #on(Message)}, with one write for all. */
    public ReplicaScene on(List<Message> messages) {
        decision = rules.on(state, volatileState, messages);
        state = ReplicaRules.fold(state, decision.events());
        for (Action action : decision.actions()) {
            if (action instanceof Action.Keep keep) volatileState = keep.volatileState();
        }
        return this;
    }

    /** The index applied early while {@code first} is written and the others wait; 0 for none. */
    public long writing(Message first, Message.Append... waiting) {
        ReplicaState written =
                ReplicaRules.fold(state, rules.on(state, volatileState, first).events());
        Optional<Committed> early = rules.committedEarly(written, volatileState, List.of(waiting));
        return early.map(c -> c.index().value()).orElse(0L);
    }

    public ReplicaScene at(long nowMillis) {
        return on(new Local.Tick(nowMillis, 0, 0));
    }

    /** The same disk, another process. */
    public ReplicaScene restarted() {
        return of(state);
    }

    ReplicaScene limited(long bytes) {
        volatileState = volatileState.limited(new LogLimit(bytes, false));
        return this;
    }

    List<Action> relief(long applied, boolean urgent) {
        return rules.relieve(state, volatileState, Index.of(applied), urgent);
    }

    public ReplicaState state() {
        return state;
    }

    public VolatileState volatileState() {
        return volatileState;
    }

    public List<Event> events() {
        return decision.events();
    }

    public List<Action> actions() {
        return decision.actions();
    }

    public <T extends Action> List<T> actions(Class<T> kind) {
        return actions().stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** The only response of the last decision. */
    public Response response() {
        List<Action.Reply> replies = actions(Action.Reply.class);
        assertThat(replies).hasSize(1);
        return replies.get(0).response();
    }

    public <T extends Response> T response(Class<T> kind) {
        assertThat(response()).isInstanceOf(kind);
        return kind.cast(response());
    }
}
