package io.ringfence;

import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.internal.format.Feature;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A node of {@link Alarms} in this JVM. */
public final class AlarmNode extends GroupNode<Alarms.Command, Alarms.Counts> {
    private static final String[] VOTERS = {"r1", "r2", "r3"};

    public final Alarms machine;
    public final MeterRegistry meters = new SimpleMeterRegistry();
    private final String replica;
    private final Disk disk;

    private AlarmNode(String replica, Disk disk, String settings, String... voters) {
        this(replica, disk, settings, new Alarms(), voters);
    }

    private AlarmNode(
            String replica, Disk disk, String settings, Alarms machine, String... voters) {
        super(
                config(replica, disk, ConfigFactory.parseString(settings)),
                Group.of(GROUP, machine).withVoters(voters));
        this.replica = replica;
        this.disk = disk;
        this.machine = machine;
        Ringfence.get(system()).metrics(meters);
    }

    /** A group of one, which serves. */
    public static AlarmNode alone(Disk disk, String settings) {
        AlarmNode node = new AlarmNode("r1", disk, settings, "r1");
        node.join(node);
        node.counts();
        return node;
    }

    /** A group of three, in which the first node leads. */
    public static List<AlarmNode> three(UnaryOperator<String> settingsOf) {
        List<AlarmNode> nodes =
                Stream.of(VOTERS)
                        .map(r -> new AlarmNode(r, Disk.empty(), settingsOf.apply(r), VOTERS))
                        .toList();
        AlarmNode first = nodes.get(0);
        nodes.forEach(node -> node.join(first));
        first.counts();
        first.takeOver();
        first.await(
                () ->
                        assertThat(first.status().versions().orElseThrow().format())
                                .isEqualTo(Feature.HIGHEST_FORMAT));
        return nodes;
    }

    /** Stops this node of three, and starts another one on its disk. */
    public AlarmNode restart(String settings, AlarmNode seed) {
        close();
        AlarmNode next = new AlarmNode(replica, disk, settings, VOTERS);
        next.join(seed);
        return next;
    }

    public Alarms.Counts counts() {
        return query(new Alarms.Read());
    }

    public Registration deliver(Outbox<String, Alarms.Command> outbox) {
        return group().deliver(machine, outbox);
    }

    /** As the leader sees it. */
    public OutboxStatus outbox(String name) {
        List<OutboxStatus> all = done(group().outboxes(TIMEOUT));
        assertThat(all).extracting(OutboxStatus::name).contains(name);
        return all.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
    }

    public void awaitDelivered(String name) {
        await(() -> assertThat(outbox(name).events()).isZero());
    }

    public void awaitStopped(String name, String cause) {
        await(() -> assertThat(outbox(name).stopped()).contains(cause));
    }

    public double gauge(String name, String outbox) {
        return meters.get(name).tag("outbox", outbox).gauge().value();
    }
}
