package io.ringfence.internal.replica.request;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Asks the other nodes of a group for changes that this node does not have, for example after a
 * restart. So a client can continue its watch at another node as long as any node has the changes.
 */
final class PeerChanges {
    /** With two CPUs, Akka's completion stages would start a thread for each callback. */
    private static final Executor SAME_THREAD = Runnable::run;

    private final ActorSystem<?> system;
    private final GroupContext shared;

    PeerChanges(ActorSystem<?> system, GroupContext shared) {
        this.system = system;
        this.shared = shared;
    }

    /**
     * Returns the first response with changes. If no node has them, the rejection names the oldest
     * index that any node retains. An unresponsive node may have them, so it results in {@code
     * Rejected(NotServing)}. Completes within the status timeout, and never exceptionally.
     *
     * @param here this node's own rejection
     */
    CompletionStage<Outcome<Payload>> changes(
            WatchFormat.ChangesWatch watch, Rejection.ChangesGone here) {
        Payload relayed = WatchFormat.encode(watch.relayed());
        List<CompletableFuture<Outcome<Payload>>> answers =
                GroupNodes.of(system, shared).others(shared.replica()).stream()
                        .map(node -> ask(node.address(), relayed))
                        .toList();
        CompletableFuture<Outcome<Payload>> first = new CompletableFuture<>();
        for (CompletableFuture<Outcome<Payload>> answer : answers) {
            answer.thenAccept(
                    outcome -> {
                        if (hasNewChanges(watch, outcome)) first.complete(outcome);
                    });
        }
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenRun(() -> first.complete(combine(watch, here, answers)));
        return first;
    }

    private CompletableFuture<Outcome<Payload>> ask(String address, Payload watch) {
        ActorRef<ClientWire.ToNode> gateway =
                ActorRefResolver.get(system)
                        .resolveActorRef(address + ClientWire.pathOf(shared.group()));
        Duration timeout = shared.settings().statusTimeout();
        return AskPattern.<ClientWire.ToNode, ClientWire.ToService>ask(
                        gateway,
                        replyTo ->
                                new ClientWire.Request(0, 0, replyTo, new Operation.Watch(watch)),
                        timeout,
                        system.scheduler())
                .handleAsync(
                        (response, failure) ->
                                response instanceof ClientWire.Response answered
                                        ? answered.outcome()
                                        : noResponse(address),
                        SAME_THREAD)
                .toCompletableFuture();
    }

    private Outcome<Payload> noResponse(String address) {
        String reason =
                ("%s did not report within %d ms whether it has these changes,"
                                + " which this node no longer keeps")
                        .formatted(address, shared.settings().statusTimeout().toMillis());
        return new Outcome.Rejected<>(new Rejection.NotServing(reason));
    }

    /** A node that is behind has no changes to offer, but has lost none either. */
    private static boolean hasNewChanges(WatchFormat.ChangesWatch watch, Outcome<Payload> outcome) {
        return outcome instanceof Outcome.Done<Payload> done
                && WatchFormat.changes(done.result()).next().isAfter(watch.from());
    }

    /** Combines all responses. May run before the callback of the last one, so checks it again. */
    private static Outcome<Payload> combine(
            WatchFormat.ChangesWatch watch,
            Rejection.ChangesGone here,
            List<CompletableFuture<Outcome<Payload>>> answers) {
        Rejection.ChangesGone oldest = here;
        for (CompletableFuture<Outcome<Payload>> answer : answers) {
            if (hasNewChanges(watch, answer.join())) return answer.join();
        }
        for (CompletableFuture<Outcome<Payload>> answer : answers) {
            if (!(answer.join() instanceof Outcome.Rejected<Payload> o)) continue;
            if (!(o.rejection() instanceof Rejection.ChangesGone there)) return o;
            if (there.first().isBefore(oldest.first())) oldest = there;
        }
        return new Outcome.Rejected<>(oldest);
    }
}
