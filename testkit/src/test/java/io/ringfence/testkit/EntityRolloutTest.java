package io.ringfence.testkit;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.internal.Internals;
import io.ringfence.entities.Shop;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.machines.Suite.State;
import io.ringfence.persistence.StartupException;
import io.ringfence.testkit.Cards.Load;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Releases of a group of entities follow each other on three nodes with PostgreSQL. */
@Tag("ci")
class EntityRolloutTest {
    private static final Duration WITHIN = TableNode.WITHIN;
    private static final Duration ROLLOUT = Duration.ofMinutes(10);
    private static final Group<?, Object, ?> FIRST = release(new Cards.First(), new Relay());
    private static final Group<?, Object, ?> NEXT =
            release(new Ordering(), new Relay(), new Shop.Stock());

    private static final Load NEW_FIELD = new Load("noted", 1, "gift");
    private static final Load NEW_MESSAGE = new Load("ordering", 100, null);
    private static final Shop.Stock.Add NEW_KIND = new Shop.Stock.Add("tea", 1);

    private record Node(ReplicaHost<?, ?> host, Group<?, Object, ?> group) {
        GroupHandle<Object, ?> partition() {
            var replica =
                    Internals.of(host.partitioned(group)).current().flatMap(all -> all.replica(0));
            return replica.orElseThrow(() -> new AssertionError("the partition has not started"));
        }

        ReplicaStatus status() {
            return partition().status().toCompletableFuture().join();
        }
    }

    private final Map<String, Node> nodes = new ConcurrentSkipListMap<>();
    @TempDir Path root;
    private TestHosts hosts;

    private static final class Ordering extends Cards.Noted {
        @Override
        public Decision<Load, Long> decide(State state, Context context, Load command) {
            return command.equals(NEW_MESSAGE)
                    ? send(NEW_KIND).reply(0L)
                    : super.decide(state, context, command);
        }
    }

    private record Forward(Load load) {}

    private static final class Relay implements Entity<Long, Forward, Long, Void> {
        @Override
        public String name() {
            return "relay";
        }

        @Override
        public String key(Forward command) {
            return "only";
        }

        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Long, Void> decide(Long state, Context context, Forward command) {
            return send(command.load()).reply(null);
        }

        @Override
        public Long apply(Long state, Long event) {
            return state;
        }
    }

    @SuppressWarnings("unchecked") // a group of entities takes the commands of all its kinds
    private static Group<?, Object, ?> release(Entity<?, ?, ?, ?>... kinds) {
        return (Group<?, Object, ?>) Group.of("cards", kinds).withVoters(TableNode.VOTERS);
    }

    @AfterEach
    void stop() {
        hosts.close();
    }

    @Test
    void additionsWaitForAllNodesAndCanBeRolledBackAndLossesAreRefused() {
        hosts = TableNode.hosts(root);
        List.of("r3", "r2", "r1").parallelStream().forEach(node -> start(node, FIRST));
        done(firstClient("r3").submit(new Load("idle", 7, null), WITHIN));
        assertEqualSnapshots();

        assertRefused(release(new Cards.WithoutOwner()), "card:State.owner", "cannot be retired");
        otherKeysAreRefused();

        start("r1", NEXT);
        // The partition may return to r1, which it prefers, when that node comes up.
        await(this::aNewKindWaitsForAnOldLeader);
        aNewLeaderCommitsOnlyWhatAllCanRead();

        start("r1", FIRST);
        lead("r1");
        assertThat(done(firstClient("r1").state("reordered", WITHIN)))
                .isEqualTo(new Cards.First.State("reordered", 3));

        start("r1", NEXT);
        allThatWaitedGoesOnAfterTheLastNode();
        assertRefused(release(new Ordering(), new Relay()), "the kind of entity stock was removed");
        thePreviousReleaseStartsAgain();
    }

    private void thePreviousReleaseStartsAgain() {
        start("r1", FIRST);
        lead("r1");
        var viaNext = nodes.get("r3").partition();
        TableNode.assertWaits(viaNext.submit(NEW_KIND, WITHIN), "the kind of entity", "upgrade r1");
        TableNode.assertWaits(
                viaNext.submit(new Load("noted", 2, null), WITHIN), "card/noted", "upgrade r1");
        otherMessagesPass(new Load("noted", 3, null), new Load("noted", 4, null));

        nodes.remove("r1");
        hosts.stop("r1");
        var cards = nodes.get("r3").host().entities(Ordering.class);
        done(cards.await("noted", WITHIN, card -> card.cents() == 4));
    }

    private void otherMessagesPass(Load... held) {
        var relay = nodes.get("r1").host().entities(Relay.class);
        for (Load each : held) done(relay.submit(new Forward(each), WITHIN));
        String other = "after " + held[0].card();
        done(relay.submit(new Forward(new Load(other, 9, null)), WITHIN));

        var cards =
                RingfenceClient.get(nodes.get("r1").host().system())
                        .entities("cards", new Cards.First());
        done(cards.await(other, WITHIN, card -> card.cents() == 9));
        assertThat(done(nodes.get("r1").partition().outboxes(WITHIN)))
                .anyMatch(
                        outbox ->
                                outbox.name().equals("messages.held")
                                        && outbox.events() == held.length);
    }

    private void aNewKindWaitsForAnOldLeader() {
        lead("r3");
        assertWaits(NEW_KIND, "does not know the kind of entity");
        TableNode.assertWaits(stocks().state("tea", WITHIN), "does not know the kind of entity");
        TableNode.assertWaits(stocks().query(NEW_KIND, WITHIN), "does not know the kind of entity");
    }

    private void aNewLeaderCommitsOnlyWhatAllCanRead() {
        lead("r1");
        assertWaits(NEW_KIND, "the kind of entity stock");
        assertWaits(NEW_MESSAGE, "a message has the kind of entity stock");
        assertWaits(NEW_FIELD, "the state has the field card:State.note");
        done(firstClient("r3").submit(new Load("reordered", 3, null), WITHIN));
        assertEqualSnapshots();
    }

    private void allThatWaitedGoesOnAfterTheLastNode() {
        var cards = nodes.get("r1").host().entities(Ordering.class);
        lead("r3");
        var added =
                stocks().submitAndAwait(NEW_KIND, ROLLOUT, items -> items > 0)
                        .toCompletableFuture();
        start("r2", NEXT);
        lead("r1");
        var noted = cards.submit(NEW_FIELD, ROLLOUT).toCompletableFuture();
        var sent = cards.submit(NEW_MESSAGE, ROLLOUT).toCompletableFuture();
        done(cards.submit(new Load("plain", 1, null), WITHIN));
        otherMessagesPass(new Load("held", 1, "gift"), new Load("held", 2, null));
        assertThat(List.of(added, noted, sent)).noneMatch(each -> each.isDone());

        start("r3", NEXT);

        List.of(added, noted, sent).forEach(TestMember::done);
        done(cards.await("held", WITHIN, card -> card.cents() == 2));
        done(stocks().await("tea", WITHIN, items -> items == 2));
        assertThat(done(cards.state("noted", WITHIN)).note()).isEqualTo("gift");
        assertThat(done(cards.state("idle", WITHIN)))
                .isEqualTo(new Cards.Noted.State(7, null, "idle"));
        assertEqualSnapshots();
    }

    private EntityClient<Cards.First.State, Load, Long> firstClient(String node) {
        return nodes.get(node).host().entities(Cards.First.class);
    }

    private EntityClient<Long, Shop.Stock.Command, Long> stocks() {
        return nodes.get("r1").host().entities(Shop.Stock.class);
    }

    /** Without a session, so that the rejection is not retried. */
    private void assertWaits(Object command, String why) {
        TableNode.assertWaits(nodes.get("r1").partition().submit(command, WITHIN), why, "r2, r3");
    }

    private void assertRefused(Group<?, Object, ?> release, String... words) {
        assertThatThrownBy(() -> start("r1", release))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(words);
    }

    private void otherKeysAreRefused() {
        start("r1", release(new Cards.OtherKeys(), new Relay()));
        ReplicaHost<?, ?> host = nodes.get("r1").host();
        await(
                () ->
                        assertThat(host.readiness().toCompletableFuture().join().reason())
                                .contains("The key of a command cannot change"));
    }

    private void assertEqualSnapshots() {
        var at = done(nodes.get("r3").partition().snapshot(WITHIN));
        await(
                () -> {
                    List<ReplicaStatus> all = nodes.values().stream().map(Node::status).toList();
                    assertThat(all)
                            .allMatch(
                                    each ->
                                            each.snapshot().equals(at)
                                                    && each.quarantine().isEmpty());
                    assertThat(nodes.keySet().stream().map(this::newestSegment).distinct())
                            .hasSize(1);
                });
    }

    /** The name of a segment has the count of changes, and then its checksum. */
    private String newestSegment(String node) {
        return Stream.of(root.resolve(node).resolve("entities/cards-0").toFile().list())
                .filter(name -> name.endsWith(".segment"))
                .max(Comparator.comparingLong(name -> Long.parseLong(name.split("-", 2)[0])))
                .orElseThrow();
    }

    private void lead(String name) {
        Node node = nodes.get(name);
        await(() -> TableNode.lead(name, node.partition()));
    }

    /** Stops the node first, if it runs. */
    private void start(String node, Group<?, Object, ?> release) {
        hosts.stop(node);
        nodes.put(node, new Node(hosts.start(node, release), release));
    }
}
