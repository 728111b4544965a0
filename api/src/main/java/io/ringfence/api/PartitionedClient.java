package io.ringfence.api;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * A client of a {@link Partitioned} state machine, which sends each request to the partition of its
 * key. Get it from {@link RingfenceClient#partitioned}, or from {@code ReplicaHost.partitioned}.
 * Thread-safe. Its callbacks run like those of a {@link GroupClient}.
 *
 * @param <C> commands and queries
 * @param <R> replies
 */
public interface PartitionedClient<C, R> extends Submitter<C, R> {
    /**
     * Submits a command that is applied exactly once, also across leader changes and moves, like
     * {@link GroupSession#submit}. The client keeps one session with each partition. The outcome
     * does not wait for the commands that the decision sends. It is {@code Rejected(Overloaded)}
     * while too many of those wait for one receiver. Never completes exceptionally.
     *
     * @param within at most a day
     */
    @Override
    default CompletionStage<Outcome<R>> submit(C command, Duration within) {
        return submit(command, Map.of(), within);
    }

    /** Submits a command with metadata, which the commands that it causes inherit. */
    CompletionStage<Outcome<R>> submit(C command, Map<String, String> metadata, Duration within);

    /**
     * Runs a linearizable query on the partition of its key, which rejects the query if the state
     * machine gives it the key of another partition. Never completes exceptionally.
     */
    default CompletionStage<Outcome<R>> query(C query, Duration within) {
        return query(query, Consistency.LINEARIZABLE, within);
    }

    /** See {@link GroupClient#query(Object, Consistency, Duration)}. */
    CompletionStage<Outcome<R>> query(C query, Consistency consistency, Duration within);

    /**
     * Runs a linearizable query on every partition, and returns the outcomes in the order of the
     * partitions. They are not of one moment, and miss the messages that are in flight. If no node
     * reports the number of partitions in time, the list contains one rejection. Never completes
     * exceptionally.
     */
    CompletionStage<List<Outcome<R>>> queryAll(C query, Duration within);

    /**
     * The client of the key's partition, for watches. That partition rejects the commands, queries
     * and watches whose key is not its own, except the queries and watches whose key is empty.
     * Fails with {@link NotDone} if no node reports the number of partitions in time.
     */
    CompletionStage<GroupClient<C, R>> forKey(String key, Duration within);

    /**
     * The clients of all partitions, in order. They do not check the keys of queries and watches.
     * Fails like {@link #forKey}.
     */
    CompletionStage<List<GroupClient<C, R>>> partitions(Duration within);

    /**
     * This client as an actor, for {@link GroupMessage.Submit} and {@link GroupMessage.Query}. A
     * watch is rejected, because entry ids belong to one partition. A subscriber is told whether
     * the placement table serves.
     */
    ActorRef<GroupMessage<C, R>> ref();
}
