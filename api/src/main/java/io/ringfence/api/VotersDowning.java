package io.ringfence.api;

import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.DowningProvider;
import com.typesafe.config.Config;
import io.ringfence.api.internal.membership.ServiceDowningActor;
import scala.Option;
import scala.concurrent.duration.Duration;
import scala.concurrent.duration.FiniteDuration;

/**
 * A downing provider that downs the nodes that a quorum of the voters cannot reach. Akka requires
 * the same provider on all cluster members, so a service without a replica also configures this
 * class. It downs no node, but downs itself if it is left in a cluster without the nodes.
 */
public final class VotersDowning extends DowningProvider {
    private static final String ROLE = "ringfence";
    private static final String ACTOR = "ringfence.downing.actor";
    private static final String DISPATCHER = "ringfence.downing.dispatcher";

    private final ActorSystem system;

    /** Called by Akka. */
    public VotersDowning(ActorSystem system) {
        this.system = system;
    }

    /** Zero, because overlapping leaders are harmless: the next leader can start at once. */
    @Override
    public FiniteDuration downRemovalMargin() {
        return Duration.Zero();
    }

    @Override
    public Option<Props> downingActorProps() {
        Config config = system.settings().config();
        boolean hosts = Cluster.get(system).getSelfRoles().contains(ROLE);
        if (!hosts) return Option.apply(ServiceDowningActor.props());
        Props props = props(config.getString(ACTOR));
        String dispatcher = config.getString(DISPATCHER);
        return Option.apply(dispatcher.isEmpty() ? props : props.withDispatcher(dispatcher));
    }

    private static Props props(String actor) {
        try {
            return Props.create(Class.forName(actor));
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException(ACTOR + " names no class: " + actor, e);
        }
    }
}
