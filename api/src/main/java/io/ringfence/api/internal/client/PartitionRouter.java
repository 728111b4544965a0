package io.ringfence.api.internal.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.ringfence.api.Codec;
import io.ringfence.api.Consistency;
import io.ringfence.api.GroupClient;
import io.ringfence.api.GroupMessage;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.MachineOfKinds;
import io.ringfence.api.internal.Partition;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Metadata;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Sends each request to the client of its key's partition. Those clients find their leaders by
 * asking the nodes, so there is no routing table that could be stale.
 */
public final class PartitionRouter<C, R> implements PartitionedClient<C, R> {
    private static final AtomicInteger ROUTERS = new AtomicInteger();

    private final ActorSystem<?> system;
    private final String group;
    private final String suffix = ".p" + ROUTERS.incrementAndGet();
    private final Codec<C, R> codec;
    private final Function<? super C, String> key;
    private final int commandBytesMax;
    private final ServiceClient<C, R> table;
    private final PartitionCount count;
    private final Map<Integer, ServiceClient<C, R>> clients = new ConcurrentHashMap<>();
    private final Map<Integer, ServiceClient<C, R>> keyedClients = new ConcurrentHashMap<>();
    private final Map<Integer, SessionRequester<C, R>> sessions = new ConcurrentHashMap<>();
    private final ActorRef<GroupMessage<C, R>> ref;

    public PartitionRouter(
            ActorSystem<?> system,
            String group,
            Codec<C, R> codec,
            Function<? super C, String> key,
            int commandBytesMax) {
        this.system = system;
        this.group = group;
        this.codec = codec;
        this.key = key;
        this.commandBytesMax = commandBytesMax;
        this.table =
                ServiceClient.start(
                        system, group, suffix, codec, commandBytesMax, WaitingBytes::ofGroup);
        this.count = new PartitionCount(group, table.requester(), KnownGroups.of(system));
        this.ref =
                system.systemActorOf(
                        Behaviors.receiveMessage(this::onMessage),
                        "ringfence-partitioned-" + group + suffix,
                        Props.empty());
    }

    private Behavior<GroupMessage<C, R>> onMessage(GroupMessage<C, R> message) {
        if (message instanceof GroupMessage.Submit<C, R> m) {
            submit(m.command(), m.within()).thenAccept(m.replyTo()::tell);
        } else if (message instanceof GroupMessage.Query<C, R> m) {
            query(m.query(), m.consistency(), m.within()).thenAccept(m.replyTo()::tell);
        } else if (message instanceof GroupMessage.Watch<C, R> m) {
            m.replyTo()
                    .tell(
                            new Outcome.Rejected<>(
                                    new Rejection.BadRequest(
                                            "a watch belongs to one partition: use forKey")));
        } else {
            table.ref().tell(message);
        }
        return Behaviors.same();
    }

    /** The client of one partition, whose actors start at its first use. */
    public ServiceClient<C, R> partition(int number) {
        ServiceClient<C, R> known = clients.get(number);
        if (known != null) return known;
        return clients.computeIfAbsent(
                number,
                n ->
                        ServiceClient.start(
                                system,
                                new ClientActor.Target(
                                        Partition.name(group, n),
                                        () -> WaitingBytes.ofPartition(count.known()),
                                        () -> count.lacks(n)),
                                suffix,
                                codec,
                                commandBytesMax));
    }

    @Override
    public CompletionStage<Outcome<R>> submit(
            C command, Map<String, String> metadata, Duration within) {
        Deadline deadline = Deadline.after(within);
        return Submissions.UNOBSERVED.submit(
                command, metadata, all -> submit(command, all, deadline));
    }

    /** For a command that is already observed, and has spent some of its time. */
    public CompletionStage<Outcome<R>> submit(C command, Metadata metadata, Deadline deadline) {
        return routed(
                command,
                deadline,
                number -> {
                    SessionRequester<C, R> used = session(number);
                    return used.submit(command, metadata, deadline)
                            .thenCompose(
                                    outcome -> {
                                        if (!SessionRequester.hasExpired(outcome)) {
                                            return CompletableFuture.completedFuture(outcome);
                                        }
                                        sessions.remove(number, used);
                                        return session(number).submit(command, metadata, deadline);
                                    });
                });
    }

    private SessionRequester<C, R> session(int number) {
        SessionRequester<C, R> known = sessions.get(number);
        return known != null
                ? known
                : sessions.computeIfAbsent(number, n -> partition(n).session());
    }

    @Override
    public CompletionStage<Outcome<R>> query(C query, Consistency consistency, Duration within) {
        Deadline deadline = Deadline.after(within);
        return routed(
                query,
                deadline,
                number ->
                        partition(number)
                                .requester()
                                .query(query, consistency, !isOfEntities(), deadline.left()));
    }

    private CompletionStage<Outcome<R>> routed(
            C request, Deadline deadline, IntFunction<CompletionStage<Outcome<R>>> send) {
        String its;
        try {
            its = Objects.requireNonNull(key.apply(request), "the key is null");
        } catch (RuntimeException e) {
            return Requester.rejected(
                    new Rejection.BadRequest("the request has no key: " + FailureText.part(e)));
        }
        return withCount(deadline, known -> sendAmong(known, its, deadline, send));
    }

    private CompletionStage<Outcome<R>> withCount(
            Deadline deadline, IntFunction<CompletionStage<Outcome<R>>> then) {
        CompletableFuture<Outcome<Integer>> number = count.within(deadline);
        if (number.getNow(null) instanceof Outcome.Done<Integer> done) {
            return then.apply(done.result());
        }
        return number.thenCompose(
                known ->
                        known instanceof Outcome.Done<Integer> done
                                ? then.apply(done.result())
                                : CompletableFuture.completedFuture(Requester.notDone(known)));
    }

    /** Sends the request again if it was rejected because a restore has changed the number. */
    private CompletionStage<Outcome<R>> sendAmong(
            int used,
            String its,
            Deadline deadline,
            IntFunction<CompletionStage<Outcome<R>>> send) {
        return unlessStopping(send, Partition.of(its, used))
                .thenCompose(
                        outcome ->
                                isWorthRerouting(outcome, used, its)
                                        ? withCount(
                                                deadline,
                                                now ->
                                                        now == used
                                                                ? CompletableFuture.completedFuture(
                                                                        outcome)
                                                                : sendAmong(
                                                                        now, its, deadline, send))
                                        : CompletableFuture.completedFuture(outcome));
    }

    private boolean isWorthRerouting(Outcome<R> outcome, int used, String its) {
        if (!(outcome instanceof Outcome.Rejected<R> rejected)) return false;
        if (Partition.isMisrouted(rejected.rejection())) {
            count.doubt(used);
            return true;
        }
        return rejected.rejection() instanceof Rejection.NotServing
                && count.lacks(Partition.of(its, used));
    }

    /** An actor system that is terminating starts no more actors. */
    private CompletionStage<Outcome<R>> unlessStopping(
            IntFunction<CompletionStage<Outcome<R>>> send, int partition) {
        try {
            return send.apply(partition);
        } catch (IllegalStateException e) {
            return Requester.rejected(
                    new Rejection.NotServing("this node stops: " + e.getMessage()));
        }
    }

    @Override
    public CompletionStage<List<Outcome<R>>> queryAll(C query, Duration within) {
        Deadline deadline = Deadline.after(within);
        IntFunction<CompletionStage<Outcome<R>>> one =
                n -> unlessStopping(p -> partition(p).query(query, deadline.left()), n);
        return count.within(deadline)
                .thenCompose(
                        known ->
                                known instanceof Outcome.Done<Integer> done
                                        ? all(done.result(), one).thenApply(this::doubting)
                                        : CompletableFuture.completedFuture(
                                                List.of(Requester.notDone(known))));
    }

    /** The next request learns the number of partitions again if one of them has another. */
    private List<Outcome<R>> doubting(List<Outcome<R>> outcomes) {
        for (Outcome<R> each : outcomes) {
            if (each instanceof Outcome.Rejected<R> r && Partition.isMisrouted(r.rejection())) {
                count.doubt(outcomes.size());
            }
        }
        return outcomes;
    }

    /** The results of one request to each of that many partitions, in order. */
    public static <T> CompletionStage<List<T>> all(
            int count, IntFunction<CompletionStage<T>> request) {
        List<CompletableFuture<T>> each =
                IntStream.range(0, count)
                        .mapToObj(request)
                        .map(CompletionStage::toCompletableFuture)
                        .toList();
        return CompletableFuture.allOf(each.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> each.stream().map(CompletableFuture::join).toList());
    }

    @Override
    public CompletionStage<GroupClient<C, R>> forKey(String its, Duration within) {
        return count.within(Deadline.after(within))
                .thenApply(known -> keyedPartition(Partition.of(its, known.orElseThrow())));
    }

    private ServiceClient<C, R> keyedPartition(int number) {
        if (isOfEntities()) return partition(number);
        return keyedClients.computeIfAbsent(
                number,
                n ->
                        partition(n)
                                .keyedIf(
                                        this::hasKey,
                                        system,
                                        Partition.name(group, n) + suffix + ".keyed"));
    }

    /** The replicas check every query of entities, because each one has a key. */
    private boolean isOfEntities() {
        return codec instanceof MachineOfKinds.Commands;
    }

    /** A query about a whole partition has an empty key, or none. */
    private boolean hasKey(C query) {
        try {
            String its = key.apply(query);
            return its != null && !its.isEmpty();
        } catch (RuntimeException noKey) {
            return false;
        }
    }

    @Override
    public CompletionStage<List<GroupClient<C, R>>> partitions(Duration within) {
        return count.within(Deadline.after(within))
                .thenApply(
                        known ->
                                IntStream.range(0, known.orElseThrow())
                                        .<GroupClient<C, R>>mapToObj(this::partition)
                                        .toList());
    }

    @Override
    public ActorRef<GroupMessage<C, R>> ref() {
        return ref;
    }
}
