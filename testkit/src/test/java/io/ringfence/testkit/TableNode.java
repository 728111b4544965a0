package io.ringfence.testkit;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.PoisonPill;
import akka.actor.typed.javadsl.Adapter;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.HostedGroup;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaRole;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.outbox.Outbox;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ServingState;
import io.ringfence.testkit.ChangeTable.Place;
import io.ringfence.testkit.ChangeTable.Row;
import io.ringfence.testkit.TableShop.Action;
import io.ringfence.testkit.TableShop.Command;
import io.ringfence.testkit.TableShop.Reply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * A host that runs one of the {@link TableReleases} in three groups: the shop, the shop with a
 * partition for the messages, and one whose log contains commands.
 */
final class TableNode {
    static final List<String> VOTERS = List.of("r1", "r2", "r3");
    static final Duration WITHIN = Duration.ofSeconds(90);

    private final String name;
    private final TableShop<Object, Object, Object, Object, Object, Object> machine;
    private final Group<?, Command<Object, Object>, Reply<Object>> keyed;
    private final Group<?, Object, Long> logged;
    private final ReplicaHost<Command<Object, Object>, Reply<Object>> host;

    TableNode(
            TableReleases releases, String release, String name, TestHosts hosts, Path directory) {
        this.name = name;
        this.machine = releases.shop(release);
        this.keyed =
                Group.of("keyed", releases.keyed(release)).withPartitions(1).withVoters(VOTERS);
        this.logged = Group.of("logged", new TableShop.Logged<>(commands())).withVoters(VOTERS);
        Outbox<TableShop.Event<Object, Object>, Command<Object, Object>> asked =
                Outbox.each(
                        TableShop.OUTBOX,
                        next -> Optional.of(machine.useFor(Action.BY_HANDLER, next.event().row())));
        var shop = Group.of("shop", machine).withVoters(VOTERS);
        this.host =
                hosts.start(
                        hosts.setup(name, shop, directory)
                                .withGroup(keyed)
                                .withGroup(logged)
                                .withOutbox(machine, asked));
    }

    /** Hosts for the voters, of which r3 is the first seed. */
    static TestHosts hosts(Path root) {
        return new TestHosts(
                root,
                TestSettings.QUICK_CLUSTER.withFallback(TestSettings.REPLICA),
                List.of("r3", "r2", "r1"));
    }

    @SuppressWarnings("unchecked") // each release gets only its own values
    private Class<Object> commands() {
        return (Class<Object>) machine.inCommand(ChangeTable.ROWS.get(0).name()).getClass();
    }

    static void assertWaits(CompletionStage<? extends Outcome<?>> request, String... words) {
        Outcome<?> outcome = request.toCompletableFuture().join();
        assertThat(outcome.toString()).contains(words);
        Rejection why = ((Outcome.Rejected<?>) outcome).rejection();
        assertThat(why.awaitsUpgrade()).as("%s", why).isTrue();
    }

    GroupHandle<Command<Object, Object>, Reply<Object>> shop() {
        return host.group().toCompletableFuture().join();
    }

    private GroupHandle<Command<Object, Object>, Reply<Object>> partition() {
        var replica =
                Internals.of(host.partitioned(keyed)).current().flatMap(all -> all.replica(0));
        return replica.orElseThrow(() -> new AssertionError("the partition has not started"));
    }

    private List<GroupHandle<?, ?>> handles() {
        return List.of(
                shop(), partition(), host.group(logged).handle().toCompletableFuture().join());
    }

    /** Makes this node the leader of all groups, and keeps it from handing one over. */
    void lead() {
        // Shortly after a node has come or gone, the balancer would move one of these leaders.
        Adapter.toClassic(host.system())
                .actorSelection("/system/ringfence-balance")
                .tell(PoisonPill.getInstance(), ActorRef.noSender());
        await(() -> handles().forEach(group -> lead(name, group)));
    }

    static void lead(String name, GroupHandle<?, ?> group) {
        Outcome<?> outcome = group.transfer(name, WITHIN).toCompletableFuture().join();
        assertThat(status(group).replicaRole()).as("%s", outcome).isEqualTo(ReplicaRole.LEADER);
        assertThat(group.serving()).isInstanceOf(ServingState.Serving.class);
    }

    /** Without a session, so a rejection is not retried. */
    CompletionStage<Outcome<Reply<Object>>> submit(Row row) {
        var group = row.place() == Place.MESSAGE ? partition() : shop();
        return group.submit(machine.command(Action.USE, row.name()), WITHIN);
    }

    /** In the host's session. */
    CompletionStage<Outcome<Reply<Object>>> submit(Action action, String row, Duration within) {
        var command = machine.command(action, row);
        return action == Action.BY_MESSAGE || machine.inMessage(row) != null
                ? host.partitioned(keyed).submit(command, within)
                : host.submit(command, within);
    }

    CompletionStage<Outcome<Reply<Object>>> query(String row) {
        return shop().query(machine.command(Action.READ, row), WITHIN);
    }

    CompletionStage<Outcome<Long>> log(Row row) {
        return host.group(logged)
                .handle()
                .thenCompose(group -> group.submit(machine.inCommand(row.name()), WITHIN));
    }

    CompletionStage<Outcome<Long>> logInSession(Row row, Duration within) {
        return host.group(logged).submit(machine.inCommand(row.name()), within);
    }

    /** What both shops have noted as done. */
    List<String> noted() {
        var read = machine.command(Action.READ, "");
        return Stream.of(host.query(read, WITHIN), host.partitioned(keyed).query(read, WITHIN))
                .flatMap(reply -> done(reply).done().stream())
                .toList();
    }

    ReplicaStatus status() {
        return status(shop());
    }

    private static ReplicaStatus status(GroupHandle<?, ?> group) {
        return group.status().toCompletableFuture().join();
    }

    List<ReplicaStatus> replicas() {
        return handles().stream().map(TableNode::status).toList();
    }

    /** The status of each outbox, including that of the messages. */
    List<String> outboxes() {
        return Stream.of(shop(), partition())
                .flatMap(group -> done(group.outboxes(WITHIN)).stream())
                .map(Object::toString)
                .toList();
    }

    /** Why replicas have stopped. */
    List<String> failures() {
        return host.groups().stream()
                .map(HostedGroup::serving)
                .filter(ServingState.Poisoned.class::isInstance)
                .map(Object::toString)
                .toList();
    }
}
