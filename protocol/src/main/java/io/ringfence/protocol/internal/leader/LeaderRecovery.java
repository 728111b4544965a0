package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.leader.Election.Recovery;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.LogSummary;
import io.ringfence.protocol.internal.message.Message.FetchLog;
import io.ringfence.protocol.internal.message.Message.Found;
import io.ringfence.protocol.internal.message.Response.FetchMismatch;
import io.ringfence.protocol.internal.message.Response.FoundAccepted;
import io.ringfence.protocol.internal.message.Response.Granted;
import io.ringfence.protocol.internal.message.Response.LogFetched;
import io.ringfence.protocol.internal.message.Response.ProbeAnswer;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.LeaderSettings;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Standing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The rules between the vote and the first entry: bootstrapping a group, or adopting the best log
 * among the replicas that granted their vote.
 */
final class LeaderRecovery {
    private final SafetyRules rules;
    private final LeaderReplication replication;

    LeaderRecovery(SafetyRules rules, LeaderReplication replication) {
        this.rules = rules;
        this.replication = replication;
    }

    /** Starts log recovery or bootstrap, if the votes so far allow it. */
    void evaluateVotes(LeaderStep step) {
        SortedMap<ReplicaId, Granted> grants = step.election().grants();
        if (!grants.containsKey(step.localReplica())) return;
        List<LogSummary> answers = grants.values().stream().map(LogSummary::of).toList();
        LogChoice choice = new LogChoice(rules, step.localReplica(), answers);
        Optional<LogSummary> log = choice.adoptable();
        if (log.isPresent()) {
            Granted source = grants.get(log.get().from().replica());
            recover(step, choice.group().orElseThrow(), source);
            return;
        }
        SortedMap<ReplicaId, LogSummary> known = known(step);
        Optional<EntryId> origin = origin(step, known.values());
        boolean asked = known.keySet().containsAll(step.knownReplicas());
        if (origin.isPresent() && asked && rules.mayFound(step.roster(), probedGrants(step))) {
            bootstrap(step, grants, origin.get());
        }
    }

    /** The entry from which a group may be bootstrapped. Only an empty group needs consent. */
    Optional<EntryId> origin(LeaderStep step, Collection<LogSummary> logs) {
        return LogSummary.origin(logs)
                .filter(
                        origin ->
                                !origin.equals(EntryId.ZERO)
                                        || rules.mayCreate(step.election().consents()));
    }

    /** The votes of the incarnations that also responded to the pre-vote. */
    private SortedMap<ReplicaId, Granted> probedGrants(LeaderStep step) {
        Election e = step.election();
        SortedMap<ReplicaId, Granted> probed = new TreeMap<>();
        for (Granted vote : e.grants().values()) {
            ReplicaId replica = vote.from().replica();
            Optional<Standing> preVote =
                    Optional.ofNullable(e.probed().get(replica)).map(ProbeAnswer::from);
            if (rules.predatesCampaign(vote.from(), preVote)) probed.put(replica, vote);
        }
        return probed;
    }

    /**
     * The log summaries from all pre-vote responses and votes. A replica that is not a configured
     * voter may already belong to a group. Its pre-vote response shows that, so its vote, which
     * would require a disk write, is not needed.
     */
    private static SortedMap<ReplicaId, LogSummary> known(LeaderStep step) {
        SortedMap<ReplicaId, LogSummary> known = new TreeMap<>();
        Election e = step.election();
        e.probed().forEach((replica, answer) -> known.put(replica, LogSummary.of(answer)));
        e.grants().forEach((replica, vote) -> known.put(replica, LogSummary.of(vote)));
        return known;
    }

    private void bootstrap(LeaderStep step, SortedMap<ReplicaId, Granted> grants, EntryId origin) {
        SortedMap<ReplicaId, Incarnation> voters = new TreeMap<>();
        for (Granted g : grants.values()) {
            boolean founds = step.roster().voters().contains(g.from().replica());
            if (founds) voters.put(g.from().replica(), g.from().incarnation());
        }
        LeaderState s = step.state();
        GroupId group = new GroupId(step.roster().group(), s.id().name());
        Founding founding = new Founding(group, s.term(), voters, origin);
        step.become(s.with(s.election().founding(founding)).in(LeaderPhase.FOUNDING));
        for (ReplicaId to : step.roster().voters()) {
            step.send(to, new Found(s.term(), s.id(), founding));
        }
    }

    /** The first entry waits until every voter has stored the bootstrap record durably. */
    void onFoundAccepted(LeaderStep step, FoundAccepted m) {
        Program program = new Program(false, m.version(), m.format(), m.shape(), m.manual());
        step.become(step.election().accepted(m.from().replica(), program));
        Election e = step.election();
        Founding founding = e.founding().orElseThrow();
        if (!e.accepted().keySet().containsAll(founding.voters().keySet())) return;
        if (founding.isAnew()) recoverOrigin(step, founding);
        else replication.start(step, founding, Log.EMPTY, Index.ZERO, History.NONE);
    }

    /** Disaster recovery: adopts the recovery source's log, which one of the new voters has. */
    private void recoverOrigin(LeaderStep step, Founding founding) {
        List<LogSummary> founded = new ArrayList<>();
        for (ReplicaId voter : founding.voters().keySet()) {
            Granted g = step.election().grants().get(voter).of(founding);
            step.become(step.election().granted(g));
            founded.add(LogSummary.of(g));
        }
        ReplicaId best = rules.best(founded, step.localReplica()).from().replica();
        recover(step, founding, step.election().grants().get(best));
    }

    /** Fetches the local replica's log first, which is cheap and usually complete. */
    private void recover(LeaderStep step, Founding group, Granted source) {
        Granted localReplica = step.election().grants().get(step.localReplica());
        Election e = step.election().founding(group);
        step.become(step.state().with(e).in(LeaderPhase.RECOVERING));
        next(step, new Recovery(source, localReplica, Log.EMPTY));
    }

    private void next(LeaderStep step, Recovery r) {
        Recovery now = r;
        if (now.log().lastId().equals(now.reading().last())) {
            if (now.reading().equals(now.source())) {
                adopt(step, now);
                return;
            }
            now = new Recovery(now.source(), now.source(), now.log());
            if (now.log().lastId().equals(now.source().last())) {
                adopt(step, now);
                return;
            }
        }
        // A phase that makes progress does not time out.
        Election e = step.election().recovery(now).askedAt(step.now());
        step.become(step.state().with(e).in(LeaderPhase.RECOVERING));
        fetch(step, now);
    }

    private static void fetch(LeaderStep step, Recovery r) {
        LeaderState s = step.state();
        LeaderSettings settings = step.settings();
        Granted from = r.reading();
        step.send(
                from.from().replica(),
                new FetchLog(
                        s.term(),
                        s.id(),
                        from.from().incarnation(),
                        from.last(),
                        r.log().lastId(),
                        settings.batchEntriesMax(),
                        settings.batchBytesMax()));
    }

    void onLogFetched(LeaderStep step, LogFetched m) {
        Recovery r = step.election().recovery().orElseThrow();
        boolean asked =
                m.from().replica().equals(r.reading().from().replica())
                        && m.after().equals(r.log().lastId())
                        && !m.entries().isEmpty();
        if (asked) next(step, new Recovery(r.source(), r.reading(), r.log().append(m.entries())));
    }

    /** The local replica's log differs from the source's. Continue before the conflict. */
    void onFetchMismatch(LeaderStep step, FetchMismatch m) {
        Recovery r = step.election().recovery().orElseThrow();
        boolean asked =
                m.from().replica().equals(r.reading().from().replica())
                        && m.after().equals(r.log().lastId())
                        && m.hint().value() > 0;
        if (!asked) return;
        if (m.after().index().isBefore(m.base().index())) {
            // The source has compacted its log, so continue from its base. The local replica gets a
            // snapshot if it is further behind.
            next(step, new Recovery(r.source(), r.reading(), Log.after(m.base())));
            return;
        }
        // All logs match up to the base, so there is nothing further back to try.
        if (m.after().equals(r.log().base())) return;
        Index last = Index.of(Math.min(m.hint().value(), m.after().index().value()) - 1);
        Index kept = last.max(r.log().base().index());
        next(step, new Recovery(r.source(), r.reading(), r.log().truncateAfter(kept)));
    }

    void onTick(LeaderStep step) {
        LeaderState s = step.state();
        Recovery r = step.election().recovery().orElseThrow();
        if (step.now() - s.sinceMillis() >= step.settings().electionTimeoutMillis()) {
            step.stepDown(
                    "the log of "
                            + r.reading().from().replica()
                            + " could not be read within "
                            + step.settings().electionTimeoutMillis()
                            + " ms");
        } else if (step.now() - s.election().askedAtMillis()
                >= step.settings().retransmitMillis()) {
            retry(step);
        }
    }

    void retry(LeaderStep step) {
        Recovery r = step.election().recovery().orElseThrow();
        step.become(step.election().askedAt(step.now()));
        fetch(step, r);
    }

    private Members members(LeaderStep step, Recovery r, Founding group) {
        Index commit = r.log().base().index();
        for (Granted g : step.election().grants().values()) {
            if (g.founding().equals(Optional.of(group))) commit = commit.max(g.commitIndex());
        }
        return rules.members(r.log(), group, commit.min(r.log().lastId().index()));
    }

    /** Votes count only if the adopted log lists the voter with the same incarnation. */
    private void adopt(LeaderStep step, Recovery r) {
        Founding group = step.election().founding().orElseThrow();
        Set<ReplicaId> counted = new TreeSet<>();
        Index commit = r.log().base().index();
        Members members = members(step, r, group);
        History history = History.NONE;
        for (Granted g : step.election().grants().values()) {
            if (!g.founding().equals(Optional.of(group))) continue;
            if (!rules.grantCounts(g.from(), members)) continue;
            if (!rules.elects(LogSummary.of(g), LogSummary.of(r.source()))) continue;
            counted.add(g.from().replica());
            commit = commit.max(g.commitIndex());
            if (g.snapshot().isPresent()) {
                ReplicaId witness = rules.witness(g.from().replica(), g.snapshot().get());
                history = history.holding(g.from().replica(), g.snapshot().get(), witness);
            }
        }
        boolean localReplica = counted.contains(step.localReplica());
        if (!localReplica || !rules.quorum(members).isMetBy(counted)) {
            onTooFewVotes(step, localReplica, counted.size(), members.all().size());
            return;
        }
        replication.start(step, group, r.log(), commit.min(r.log().lastId().index()), history);
    }

    /**
     * Handles too few valid votes. The first time, a vote may just predate a rebuild, and the next
     * campaign gets a valid one. A second time means that a disk was replaced. If it is the local
     * replica's disk, leadership is transferred. Otherwise the leader waits for slower replicas,
     * and chooses the best log again.
     */
    private static void onTooFewVotes(
            LeaderStep step, boolean localReplica, int counted, int members) {
        Election e = step.election();
        boolean again = step.state().retryState().failures() > 0;
        int answered = e.grants().size() + e.taken().size();
        if (again && localReplica && answered < members) {
            step.become(step.state().in(LeaderPhase.CAMPAIGNING));
            return;
        }
        if (again && !localReplica) {
            String reason =
                    "the log names another incarnation of "
                            + step.localReplica()
                            + ", on this node";
            step.act(new LeaderAction.HandOver(reason));
        }
        step.stepDown(
                "only "
                        + counted
                        + " votes for epoch "
                        + step.state().term()
                        + " come from voters that the log names");
    }
}
