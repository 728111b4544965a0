package io.ringfence.internal.replica.message;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The messages of a node's router: requests, their outcomes, and leader changes. */
public interface RouterMessage {
    /** A request from a client on this node. */
    record Take(ClientRequest request) implements RouterMessage {}

    /** Requests that arrived together, in order. */
    record TakeAll(List<ClientRequest> requests) implements RouterMessage {}

    /** The outcome of a request. */
    record Settled(long id, Outcome<Payload> outcome) implements RouterMessage, Wire {}

    record SettledAll(List<Settled> all) implements RouterMessage, Wire {
        public SettledAll {
            all = List.copyOf(all);
        }
    }

    /**
     * A leader's announcement.
     *
     * @param epoch the last epoch that a quorum granted to the leader
     * @param draining whether it is draining, and waits for {@link LeaderMessage.NothingFollows}
     */
    record ServingChanged(
            Term epoch, ServingState serving, ActorRef<LeaderMessage> leader, boolean draining)
            implements RouterMessage, Wire {}

    /** The replica on this node heard from a leader of that epoch. */
    record LeaderLearnt(Term epoch, ActorRef<LeaderMessage> leader) implements RouterMessage {}

    /** The leader's actor has stopped. Commands that it did not respond to stay unknown. */
    record LeaderEnded(ActorRef<?> leader) implements RouterMessage {}

    /** The process at the address has exited, so a leader there will not respond. */
    record ProcessEnded(String address) implements RouterMessage {}

    /** A new process listens at the address, so a leader there is a new one. */
    record ProcessReturned(String address) implements RouterMessage {}

    /** Subscribes to the current serving state and to every change, each once and in order. */
    record SubscribeServing(ActorRef<ServingState> subscriber) implements RouterMessage {}

    /** Completes once no request is pending. */
    record AwaitOutcomes(CompletableFuture<Done> done) implements RouterMessage {}

    /** Completes once a leader is serving. */
    record AwaitServing(CompletableFuture<Done> done) implements RouterMessage {}

    /** This node's replica has failed permanently. */
    record Poison(String cause) implements RouterMessage {}

    /** A periodic tick. */
    record Wake() implements RouterMessage {}
}
