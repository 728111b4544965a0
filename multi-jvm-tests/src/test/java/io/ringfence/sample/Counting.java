package io.ringfence.sample;

import akka.actor.AbstractActorWithTimers;
import akka.actor.AbstractExtensionId;
import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import akka.actor.ExtensionIdProvider;
import akka.actor.PoisonPill;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.sharding.ClusterSharding;
import akka.cluster.sharding.ClusterShardingSettings;
import akka.cluster.sharding.ShardCoordinator.AbstractShardAllocationStrategy;
import akka.cluster.sharding.ShardRegion;
import akka.dispatch.Futures;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;

/**
 * A sharded entity beside a replica, one on each node. It counts only in memory and prints each
 * count, which shows whether it was restarted.
 */
public final class Counting extends AbstractExtensionId<Counting.Started>
        implements ExtensionIdProvider {
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** The prefix of its output lines. */
    public static String prefix(String system) {
        return "in the memory of " + system + ": ";
    }

    /** The entity takes no requests. */
    public static final class Started implements Extension {}

    private static final class Counter extends AbstractActorWithTimers {
        private static final Integer STEP = 1;

        private long count;

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(String.class, id -> begin())
                    .match(Integer.class, this::count)
                    .build();
        }

        private void begin() {
            getTimers().startTimerWithFixedDelay(STEP, STEP, PAUSE);
        }

        private void count(int step) {
            count += step;
            System.out.println(prefix(getContext().getSystem().name()) + count);
        }
    }

    /** A message is the id of both its entity and its shard. */
    private static final class Ids implements ShardRegion.MessageExtractor {
        @Override
        public String entityId(Object message) {
            return message instanceof String id ? id : null;
        }

        @Override
        public Object entityMessage(Object message) {
            return message;
        }

        @Override
        public String shardId(Object message) {
            return entityId(message);
        }
    }

    /** A shard is allocated to the node that requests it first. */
    private static final class WhereAsked extends AbstractShardAllocationStrategy {
        @Override
        public Future<ActorRef> allocateShard(
                ActorRef requester, String shard, Map<ActorRef, IndexedSeq<String>> shards) {
            return Futures.successful(requester);
        }

        @Override
        public Future<Set<String>> rebalance(
                Map<ActorRef, IndexedSeq<String>> shards, Set<String> moving) {
            return Futures.successful(Set.of());
        }
    }

    @Override
    public Started createExtension(ExtendedActorSystem system) {
        ActorRef region =
                ClusterSharding.get(system)
                        .start(
                                "counter",
                                Props.create(Counter.class, Counter::new),
                                ClusterShardingSettings.create(system),
                                new Ids(),
                                new WhereAsked(),
                                PoisonPill.getInstance());
        String id = "at-" + Cluster.get(system).selfAddress().getPort().orElseThrow();
        region.tell(id, ActorRef.noSender());
        return new Started();
    }

    @Override
    public Counting lookup() {
        return this;
    }
}
