package io.ringfence.internal.node.partition;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.UniqueAddress;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.LWWRegisterKey;
import akka.cluster.ddata.Replicator;
import akka.cluster.ddata.ReplicatorSettings;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.cluster.typed.Cluster;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import scala.concurrent.duration.FiniteDuration;

/** The reports of all nodes, in Akka Distributed Data. Each node writes one register. */
final class Reports {
    private static final Duration GOSSIP = Duration.ofMillis(500);
    private static final Duration NOTIFY = Duration.ofMillis(100);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * A planner of {@code abdd78a3} adds no replica beside a node whose report lacks this field.
     */
    private static final String GROWS = "grows";

    /** Another release may report more fields, or fewer. */
    private static final ObjectMapper JSON =
            JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

    /** The field of a report that has the identity of its node's placement table. */
    private static final String IDENTITY = "identity";

    /** A report, and the process that has written it. */
    record Signed(UniqueAddress process, NodeReport report) {}

    private final String here;
    private final ReplicaIdentity table;
    private final SelfUniqueAddress self;
    private final akka.actor.ActorRef replicator;
    private final akka.actor.ActorRef listener;
    private final Set<String> subscribed = new HashSet<>();
    private final Map<String, Signed> all = new ConcurrentHashMap<>();

    /** What the register of this node contains; empty unless this process has written it. */
    private volatile String stored = "";

    Reports(ActorSystem<?> system, String role, GroupContext table) {
        String group = table.group();
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
        ReplicatorSettings settings =
                ReplicatorSettings.apply(classic)
                        .withRole(role)
                        .withDurableKeys(Set.<String>of())
                        .withGossipInterval(FiniteDuration.fromNanos(GOSSIP.toNanos()))
                        .withNotifySubscribersInterval(FiniteDuration.fromNanos(NOTIFY.toNanos()));
        this.here = table.replica().name();
        this.table = table.identity();
        this.self = new SelfUniqueAddress(Cluster.get(system).selfMember().uniqueAddress());
        this.replicator =
                classic.systemActorOf(Replicator.props(settings), "ringfence.replicator-" + group);
        this.listener =
                Adapter.toClassic(
                        system.systemActorOf(
                                Behaviors.supervise(Behaviors.receiveMessage(this::onMessage))
                                        .onFailure(SupervisorStrategy.resume()),
                                "ringfence.reports-" + group,
                                Props.empty()));
    }

    /** A write that has timed out needs no reaction, because gossip spreads it. */
    private Behavior<Object> onMessage(Object message) throws JsonProcessingException {
        if (message instanceof Replicator.Changed<?> changed) {
            LWWRegister<?> register = (LWWRegister<?>) changed.dataValue();
            String node = changed.key().id();
            String text = (String) register.getValue();
            UniqueAddress process = register.updatedBy();
            if (node.equals(here)) stored = process.equals(self.uniqueAddress()) ? text : "";
            else onReport(node, process, JSON.readTree(text));
        }
        return Behaviors.same();
    }

    /** A node of another group may have the name of one of this group. */
    private void onReport(String node, UniqueAddress process, JsonNode report)
            throws JsonProcessingException {
        boolean stranger =
                report.has(IDENTITY)
                        && GroupIdentity.parse(report.get(IDENTITY).asText())
                                .isStrangerTo(identity());
        if (stranger) return;
        all.put(node, new Signed(process, JSON.treeToValue(report, NodeReport.class)));
    }

    private GroupIdentity identity() {
        return table.own().orElse(GroupIdentity.NONE);
    }

    /** Receives the reports of those nodes from now on. For one thread. */
    void follow(Set<String> nodes) {
        for (String node : nodes) {
            if (subscribed.add(node)) {
                replicator.tell(new Replicator.Subscribe<>(key(node), listener), listener);
            }
        }
    }

    /**
     * @param urgent whether it is sent to all nodes at once, instead of by gossip
     */
    void publish(NodeReport own, boolean urgent) {
        all.put(here, new Signed(self.uniqueAddress(), own));
        String text =
                JSON.<ObjectNode>valueToTree(own)
                        .put(IDENTITY, identity().toString())
                        .put(GROWS, true)
                        .toString();
        if (text.equals(stored)) return;
        Replicator.WriteConsistency reach =
                urgent ? new Replicator.WriteAll(WRITE_TIMEOUT) : Replicator.writeLocal();
        replicator.tell(
                new Replicator.Update<>(
                        key(here),
                        LWWRegister.create(self, text),
                        reach,
                        register -> register.withValue(self, text)),
                listener);
    }

    private static Key<LWWRegister<String>> key(String node) {
        return LWWRegisterKey.create(node);
    }

    /** By node, also for nodes that are down. Thread-safe. */
    Map<String, Signed> all() {
        return Map.copyOf(all);
    }
}
