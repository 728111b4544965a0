package io.ringfence.internal.message;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.internal.leader.LeaderActor;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The messages of a node's router: requests, their outcomes, and who leads. */
public interface RouterMessage {
    /** A request from a client of this node's. */
    record Take(ClientRequest request) implements RouterMessage {}

    /** Requests that arrived together, in their order. */
    record TakeAll(List<ClientRequest> requests) implements RouterMessage {}

    /** The outcome of a request. */
    record Settled(long id, Outcome<Payload> outcome) implements RouterMessage, Wire {}

    /** The outcomes of several requests. */
    record SettledAll(List<Settled> all) implements RouterMessage, Wire {
        public SettledAll {
            all = List.copyOf(all);
        }
    }

    /**
     * A leader's announcement.
     *
     * @param epoch the last one that a majority granted it
     * @param takesBundles false for an older version
     * @param lastCall it stops, and waits for {@link LeaderActor.NothingFollows} before it does
     * @param changesMembers false for an older version
     */
    record ServingChanged(
            Term epoch,
            ServingState serving,
            ActorRef<LeaderMessage> leader,
            boolean takesBundles,
            boolean lastCall,
            boolean changesMembers)
            implements RouterMessage, Wire {
        public ServingChanged(
                Term epoch,
                ServingState serving,
                ActorRef<LeaderMessage> leader,
                boolean lastCall) {
            this(epoch, serving, leader, true, lastCall, true);
        }
    }

    /** The replica on this node heard from a leader of that epoch. */
    record LeaderLearnt(Term epoch, ActorRef<LeaderMessage> leader) implements RouterMessage {}

    /** That one answers nothing more, and what it was handed stays unknown. */
    record LeaderEnded(ActorRef<?> leader) implements RouterMessage {}

    /** The process at that address has ended: a leader there answers nothing more. */
    record ProcessEnded(String address) implements RouterMessage {}

    /** Another process listens at that address: a leader there is a new one. */
    record ProcessReturned(String address) implements RouterMessage {}

    /** Tells the serving state, then every change of it, once and in order. */
    record SubscribeServing(ActorRef<ServingState> subscriber) implements RouterMessage {}

    /** Is done once each request that was taken has its outcome. */
    record AwaitOutcomes(CompletableFuture<Done> done) implements RouterMessage {}

    /** Is done once a leader serves. */
    record AwaitServing(CompletableFuture<Done> done) implements RouterMessage {}

    /** This node serves nothing more. */
    record Poison(String cause) implements RouterMessage {}

    /** Time passed. */
    record Wake() implements RouterMessage {}
}
