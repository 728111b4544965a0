package io.ringfence.internal.replica.core;

import akka.actor.typed.ActorRef;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.metrics.LeaderMetrics;
import io.ringfence.internal.replica.metrics.ReplicaMetrics;
import io.ringfence.internal.replica.state.StateStorage;
import io.ringfence.persistence.internal.snapshot.Futures;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.log.Committed;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MachineMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Applies committed entries to the state machine, each once and in order, and reports the results
 * to the leader on this node. Requests that wait for a result survive a restart of the replica.
 */
final class Applier<S, C, R> {
    // Limits one message: a restarted local replica reports all results of the epoch again.
    private static final int RESULTS_MAX = 1_024;

    /** Shared by all replicas in this process. */
    private static final AtomicLong GENERATIONS = new AtomicLong();

    private final ReplicaMetrics metrics;
    private final SnapshotChunks chunks;
    private final ActorRef<ReplicaMessage> replica;
    private final SnapshotTaker taker;
    private Machine<S, C, R> machine;

    /** The work that waits for a restore; empty while no snapshot is being restored. */
    private Optional<List<Runnable>> waiting = Optional.empty();

    /** Changes with each reset or restore, so that late results for an old state are ignored. */
    private long generation;

    /** Why the state machine has halted; empty while it runs. */
    private Optional<String> halted = Optional.empty();

    /** The digests at entries that were applied early, kept until the rules reach those entries. */
    private final NavigableMap<Index, Digest> earlyDigests = new TreeMap<>();

    private final PriorityQueue<ReplicaMessage.RunQuery> queries =
            new PriorityQueue<>(Comparator.comparing(ReplicaMessage.RunQuery::at));
    private final WaitingQueries loading;
    private final LeaderReservations<S, C, R> reservations;
    private final LocalLeaderRequests leaderRequests;

    Applier(
            Machine<S, C, R> machine,
            SnapshotChunks chunks,
            ActorRef<ReplicaMessage> replica,
            ReplicaMetrics metrics,
            LeaderReservations<S, C, R> reservations,
            LocalLeaderRequests leaderRequests) {
        this.leaderRequests = leaderRequests;
        this.metrics = metrics;
        this.reservations = reservations;
        this.machine = machine;
        this.chunks = chunks;
        this.replica = replica;
        this.loading =
                new WaitingQueries(
                        this::answer, () -> replica.tell(new ReplicaMessage.EntitiesLoaded()));
        this.taker = new SnapshotTaker(chunks, replica, metrics);
        leaderRequests.results().ifPresent(reservations::startEpoch);
    }

    EntryId applied() {
        return machine.applied();
    }

    Digest chain() {
        return machine.chain();
    }

    /** Resets the state machine to before the first entry, and cancels work on the old state. */
    void reset() {
        generation = GENERATIONS.incrementAndGet();
        halted = Optional.empty();
        taker.cancel();
        earlyDigests.clear();
        waiting = Optional.empty();
        machine = machine.reset();
        queries.addAll(reservations.release());
        queries.addAll(loading.release());
    }

    /**
     * Starts from a snapshot, which another thread reads; later work waits for it. Frees the
     * earlier state first, because there may not be memory for two.
     */
    void restore(Snapshot snapshot) {
        reset();
        try {
            machine.checkKnown(snapshot);
        } catch (CannotApply e) {
            halt(snapshot.at(), e);
            return;
        }
        waiting = Optional.of(new ArrayList<>());
        long generation = this.generation;
        chunks.read(machine.reader(snapshot))
                .whenComplete(
                        (state, failure) ->
                                replica.tell(
                                        failure != null && SnapshotChunks.isDamage(failure)
                                                ? new ReplicaMessage.RestoreFailed(
                                                        generation,
                                                        snapshot.id(),
                                                        Futures.cause(failure).toString())
                                                : new ReplicaMessage.Restored(
                                                        generation,
                                                        snapshot.id(),
                                                        () -> resume(state, snapshot, failure))));
    }

    boolean isRestoring() {
        return waiting.isPresent();
    }

    /** False if the state has been reset or restored since. */
    boolean isCurrent(long expected) {
        return expected == generation;
    }

    /** A failure here is not disk damage but a problem of this node, and stops the node. */
    private void resume(StateStorage.Image<S> state, Snapshot snapshot, Throwable failure) {
        if (failure != null) {
            int written = snapshot.state().version();
            int known = machine.snapshots(snapshot.position().format()).version();
            throw new UnreadableState(written, known, Futures.cause(failure));
        }
        machine = machine.at(state, snapshot);
        List<Runnable> held = waiting.orElseThrow();
        waiting = Optional.empty();
        held.forEach(this::inOrder);
        answerQueries();
        handOver();
    }

    private void inOrder(Runnable work) {
        if (waiting.isPresent()) waiting.get().add(work);
        else if (halted.isEmpty()) work.run();
    }

    /** A halted replica still stores entries and votes. */
    private void halt(EntryId at, CannotApply why) {
        String reason =
                "the state machine here applies nothing from entry "
                        + at
                        + " on: "
                        + why.getMessage();
        halted = Optional.of(reason);
        // The replica stops instead, so that a rollout ends at its first node.
        if (why.undecoded()
                .filter(
                        what ->
                                machine.types()
                                        .refusesUnreadable(
                                                "entry " + at + " is in the log, and " + what))
                .isPresent()) {
            return;
        }
        replica.tell(new ReplicaMessage.Tell(new MachineMessage.Halted(at, reason)));
    }

    void takeFingerprint(EntryId at) {
        inOrder(
                () -> {
                    Digest chain = earlyDigests.getOrDefault(at.index(), machine.chain());
                    Fingerprint taken = new Fingerprint(at, chain, Digest.NONE);
                    replica.tell(
                            new ReplicaMessage.Taken(
                                    generation, new Local.FingerprintTaken(taken)));
                });
    }

    /** The state is immutable, so entries can be applied while the snapshot is written. */
    void takeSnapshot(LogPosition at) {
        inOrder(
                () ->
                        taker.take(
                                new SnapshotTaker.Request(
                                        generation, at, machine.chain(), machine.content())));
    }

    /** Whether the state machine runs, and no snapshot is waiting or in progress. */
    boolean isReadyForSnapshot() {
        return waiting.isEmpty() && halted.isEmpty() && taker.isIdle();
    }

    SnapshotTaker taker() {
        return taker;
    }

    /** Runs at once and in order, so that a read never uses an earlier epoch's reservation. */
    void handle(ReplicaMessage.ToMachine command) {
        if (command instanceof ReplicaMessage.RunQuery m) run(m);
        else if (command instanceof ReplicaMessage.EntitiesLoaded) answerQueries();
        else if (command instanceof ReplicaMessage.ReportResults m) report(m);
        else if (command instanceof ReplicaMessage.Reserved m) onReserved(m.settled());
        else if (command instanceof ReplicaMessage.HandOverState m) {
            leaderRequests.state(Optional.of(m));
            handOver();
        }
    }

    /** Gives the leader its initial speculative state, once its no-op entry is applied. */
    private void handOver() {
        if (leaderRequests.state().isEmpty() || waiting.isPresent() || halted.isPresent()) return;
        ReplicaMessage.HandOverState wanted = leaderRequests.state().get();
        if (machine.applied().index().isBefore(wanted.fence().index())) return;
        machine.speculativeState(wanted.bytesMax(), metrics)
                .map(state -> new MachineMessage.StateTaken(machine.applied(), state))
                .ifPresent(taken -> wanted.to().tell(new LeaderMessage.StateTaken(taken)));
        leaderRequests.state(Optional.empty());
    }

    private void report(ReplicaMessage.ReportResults wanted) {
        leaderRequests.results(wanted);
        reservations.startEpoch(wanted);
    }

    private void run(ReplicaMessage.RunQuery query) {
        queries.add(query);
        answerQueries();
    }

    /** The outcome of a command that reserves something for the leader on this node. */
    private void onReserved(RouterMessage.Settled m) {
        queries.addAll(reservations.onReserved(m, machine));
        answerQueries();
    }

    /**
     * Applies committed entries before their local write has completed (ADR 0031).
     *
     * @param digestEvery a digest is due at each multiple of this index; 0 for never
     */
    void applyEarly(Committed early, long digestEvery) {
        inOrder(() -> applyKeepingDigests(early, digestEvery));
    }

    private void applyKeepingDigests(Committed early, long every) {
        while (every > 0) {
            Index due = Index.of((applied().index().value() / every + 1) * every);
            if (due.isAfter(early.index())) break;
            applyNow(early.log(), due);
            if (halted.isPresent()) return;
            earlyDigests.put(due, machine.chain());
        }
        applyNow(early.log(), early.index());
    }

    void apply(Log log, Index commit) {
        inOrder(
                () -> {
                    earlyDigests.headMap(commit).clear();
                    applyNow(log, commit);
                });
    }

    private void applyNow(Log log, Index commit) {
        List<LeaderMessage.Result> results = new ArrayList<>();
        for (Entry entry : log.range(machine.applied().index().next(), commit)) {
            Optional<Reply<R>> reply;
            metrics.calls().enter("apply");
            try {
                reply = machine.apply(entry);
            } catch (CannotApply e) {
                halt(entry.id(), e);
                break;
            } finally {
                metrics.calls().exit();
            }
            if (isWanted(entry)) {
                if (reply.isPresent()) results.add(result(reply.get()));
                else markerResult(entry).ifPresent(results::add);
            }
            if (results.size() == RESULTS_MAX) results = sendResults(results);
        }
        if (results.isEmpty()) machine.publishChanges();
        else sendResults(results);
        answerQueries();
        handOver();
    }

    private LeaderMessage.Result result(Reply<R> reply) {
        return new LeaderMessage.Result(
                reply.entry(), machine.outcome(reply), LeaderMetrics.isFencedToken(reply.result()));
    }

    /** The response to an operator names the entry. The snapshot of a marker follows later. */
    private static Optional<LeaderMessage.Result> markerResult(Entry entry) {
        boolean requested =
                entry.content() instanceof Content.SnapshotMarker
                        || entry.content() instanceof Content.VersionRaised;
        if (!requested) return Optional.empty();
        Outcome<Payload> outcome = new Outcome.Done<>(Payload.EMPTY, entry.id());
        return Optional.of(new LeaderMessage.Result(entry.id(), outcome, false));
    }

    /** Publishes the changes first, so that a client that has its response can also see them. */
    private List<LeaderMessage.Result> sendResults(List<LeaderMessage.Result> results) {
        machine.publishChanges();
        leaderRequests.results().ifPresent(l -> l.to().tell(new LeaderMessage.Results(results)));
        return new ArrayList<>();
    }

    private boolean isWanted(Entry entry) {
        Optional<ReplicaMessage.ReportResults> wanted = leaderRequests.results();
        return wanted.isPresent() && wanted.get().epoch().equals(entry.epoch());
    }

    private void answerQueries() {
        if (waiting.isPresent()) return;
        if (halted.isPresent()) rejectQueries(halted.get());
        while (!queries.isEmpty() && !queries.peek().at().isAfter(applied().index())) {
            loading.add(queries.poll(), machine);
        }
        loading.proceed(machine);
    }

    private void answer(ReplicaMessage.RunQuery query) {
        metrics.calls().enter("query");
        try {
            reservations
                    .answer(query, machine)
                    .ifPresent(outcome -> LeaderReservations.respond(query, outcome));
        } finally {
            metrics.calls().exit();
        }
    }

    /** A halted replica's state grows ever more stale, and must not pass for a recent one. */
    private void rejectQueries(String reason) {
        Outcome<Payload> refused = new Outcome.Rejected<>(new Rejection.NotServing(reason));
        queries.addAll(loading.release());
        queries.forEach(query -> LeaderReservations.respond(query, refused));
        queries.clear();
    }
}
