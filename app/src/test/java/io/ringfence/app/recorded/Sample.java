package io.ringfence.app.recorded;

import static io.ringfence.app.recorded.Nodes.await;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A group in a recording, with its commands and queries. Recordings contain the types of each
 * sample, so leave those types unchanged, and add a sample for a new feature.
 */
interface Sample {
    /** Timers at this time fire after the restart of the {@link Visit}. */
    Instant SOON = Nodes.RECORDED.plus(Duration.ofMinutes(30));

    Instant NEVER = Instant.parse("2200-01-01T00:00:00Z");

    /** New instances of all samples. */
    static List<Sample> all() {
        return List.of(
                new CartSample(),
                new AccountSample(),
                new AlarmSample(),
                new StockSample(),
                new LedgerSample(),
                new NoteSample(),
                new RegistrySample());
    }

    Group<?, ?, ?> group();

    default ReplicaSetup<?, ?> withHandlers(ReplicaSetup<?, ?> setup) {
        return setup;
    }

    /** Writes one of the three rounds of a recording. */
    void record(ReplicaHost<?, ?> host, int round);

    /** What a {@link Visit} must know about the recording, in one line. */
    default String notes() {
        return "";
    }

    /** Prepares a {@link Visit}. */
    default void resume(String notes) {}

    /** Submits a command that takes effect once, however often it is submitted with that number. */
    CompletionStage<? extends Outcome<?>> submit(
            ReplicaHost<?, ?> host, int number, Duration within);

    /** Waits for the messages that such a command sends. */
    default void awaitMessages(ReplicaHost<?, ?> host, int number) {}

    /** The replies that a session remembers. */
    default List<String> resend(ReplicaHost<?, ?> host) {
        return List.of();
    }

    /** Every value of the state. */
    List<String> read(ReplicaHost<?, ?> host, Consistency consistency);

    /** Delivers the waiting events and the dead letters, and returns them. */
    default List<String> deliver(ReplicaHost<?, ?> host) {
        return List.of();
    }

    /** Waits until the timers at {@link #SOON} have fired, and returns the number of the others. */
    default long awaitTimers(ReplicaHost<?, ?> host) {
        return 0;
    }

    /** Marks a snapshot in the group or in each partition. */
    List<EntryId> snapshot(ReplicaHost<?, ?> host);

    /** The replicas of the group or of each partition. */
    List<List<ReplicaStatus>> replicas(ReplicaHost<?, ?> host);

    default void awaitAgreement(ReplicaHost<?, ?> host, int nodes) {
        awaitAgreement(host, nodes, Collections.nCopies(replicas(host).size(), EntryId.ZERO));
    }

    /** Waits until that many replicas have these snapshots, and the same entries and digests. */
    default void awaitAgreement(ReplicaHost<?, ?> host, int nodes, List<EntryId> snapshots) {
        for (int i = 0; i < snapshots.size(); i++) {
            int partition = i;
            await(
                    "replicas that agree",
                    () ->
                            replicas(host).get(partition).stream()
                                    .filter(ReplicaStatus::reachable)
                                    .toList(),
                    all ->
                            all.size() == nodes
                                    && all.stream()
                                            .allMatch(
                                                    each ->
                                                            agrees(
                                                                    each,
                                                                    all.get(0),
                                                                    snapshots.get(partition))));
        }
    }

    private static boolean agrees(ReplicaStatus one, ReplicaStatus other, EntryId snapshot) {
        return one.quarantine().isEmpty()
                && !snapshot.index().isAfter(one.snapshot().index())
                && one.appliedIndex() == one.last().index().value()
                && one.appliedIndex() == other.appliedIndex()
                && one.digest().equals(other.digest());
    }
}
