package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.Ledger;
import io.ringfence.LedgerHosts;
import io.ringfence.PartitionStatus;
import io.ringfence.ReadModel;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.internal.Internals;
import io.ringfence.http.OperatorHttp;
import io.ringfence.internal.node.partition.PartitionsView;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.outbox.Published;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Four nodes with four partitions, so that each node lacks one. Every note goes to the SQL outbox
 * {@code report} and to the outbox {@code mails}, and sets a timer for its account. The node r4 has
 * no server for operators.
 */
final class LedgerScene implements AutoCloseable {

    static final int PARTITIONS = 4;
    static final List<String> NODES = List.of("r1", "r2", "r3", "r4");

    final LedgerHosts hosts;

    /** The calls of the handler of {@code mails} that have succeeded. */
    final AtomicInteger mailed = new AtomicInteger();

    private final Map<String, OperatorHttp> servers = new TreeMap<>();
    private final ReadModel readModel;
    private volatile boolean mailsFail;

    private static final class Publishing extends Ledger {
        @Override
        public Decision<Event, Totals> decide(Book book, Context context, Command command) {
            if (!(command instanceof Note note)) return super.decide(book, context, command);
            return Decision.publish("report")
                    .publish("mails")
                    .schedule(note.account(), context.time().plusSeconds(3_600))
                    .persist(new Noted(note.account(), note.text()), Totals.NONE);
        }
    }

    LedgerScene(Path root) throws InterruptedException {
        readModel = new ReadModel(root.resolve("model"));
        hosts = new LedgerHosts(root, PARTITIONS, NODES.toArray(String[]::new));
        for (String node : NODES) start(node);
        await(this::assertLeadersAreSpread);
    }

    private void start(String node) {
        Ledger machine = new Publishing();
        var group = Group.of("ledger", machine).withPartitions(PARTITIONS).withVoters(NODES);
        ReplicaHost<?, ?> host =
                hosts.start(node, group, "ringfence.inspector = on", setup -> more(setup, machine));
        if (!node.equals("r4")) servers.put(node, OperatorHttp.start(host, "127.0.0.1", 0));
    }

    private ReplicaSetup<Ledger.Command, Ledger.Totals> more(
            ReplicaSetup<Ledger.Command, Ledger.Totals> setup, Ledger machine) {
        return setup.withMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT))
                .withOutbox(machine, Outbox.jdbc("report", readModel.source(), (sql, next) -> {}))
                .withOutbox(
                        machine,
                        Outbox.each("mails", DeliveryPolicy.DEFAULT.withAttempts(1), this::mail));
    }

    private Optional<Ledger.Command> mail(Published<Ledger.Event> next) {
        if (mailsFail) throw new IllegalStateException("no mail for " + next.event());
        mailed.incrementAndGet();
        return Optional.empty();
    }

    /** From then on, no leader moves by itself. */
    private void assertLeadersAreSpread() {
        for (String node : NODES) {
            PartitionsView view = view(node);
            assertThat(view.partitions().mapToObj(view::leader).flatMap(Optional::stream))
                    .containsExactlyInAnyOrderElementsOf(NODES)
                    .containsExactlyElementsOf(
                            view.table().rows().stream().map(row -> row.nodes().get(0)).toList());
        }
        assertThat(get("r1", "/v1/status").at("/health/state").asText()).isEqualTo("healthy");
    }

    HostedPartitions<Ledger.Command, Ledger.Totals> client() {
        return hosts.client("r1");
    }

    PartitionsView view(String node) {
        return Internals.of(hosts.client(node)).current().orElseThrow().view();
    }

    /** The partition of which that node has no replica. */
    int missingOn(String node) {
        return IntStream.range(0, PARTITIONS)
                .filter(p -> !view("r1").table().rows().get(p).nodes().contains(node))
                .findFirst()
                .orElseThrow();
    }

    String url(String node) {
        return servers.get(node).urlAt("127.0.0.1");
    }

    String text(String node, String path) {
        try (InputStream in = URI.create(url(node) + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    JsonNode get(String node, String path) {
        try {
            return new ObjectMapper().readTree(text(node, path));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void note(int partition) {
        done(client().submit(new Ledger.Note(hosts.account("a", partition), "<b>tea"), TIMEOUT));
    }

    /** Replaces the read model, at which {@code report} stops in every partition. */
    void stopReports() {
        IntStream.range(0, PARTITIONS).forEach(this::note);
        awaitEverywhere("report", outbox -> outbox.events() == 0);
        readModel.execute("DELETE FROM ringfence_outbox_position");
        IntStream.range(0, PARTITIONS).forEach(this::note);
        awaitEverywhere("report", outbox -> outbox.stopped().isPresent());
    }

    /** Adds one dead letter to {@code mails} for each of these. A retry then succeeds. */
    void giveUpMails(int... partitions) {
        awaitEverywhere("mails", outbox -> outbox.events() == 0);
        mailsFail = true;
        IntStream.of(partitions).forEach(this::note);
        awaitEverywhere("mails", outbox -> outbox.events() == 0);
        mailsFail = false;
    }

    /** Waits until that outbox meets the condition in every partition. */
    void awaitEverywhere(String outbox, Predicate<OutboxStatus> condition) {
        await(
                () ->
                        assertThat(client().cluster().toCompletableFuture().join())
                                .flatMap(PartitionStatus::outboxes)
                                .filteredOn(each -> each.name().equals(outbox))
                                .hasSize(PARTITIONS)
                                .allMatch(condition));
    }

    void stop(String node) {
        Optional.ofNullable(servers.remove(node)).ifPresent(OperatorHttp::close);
        hosts.stop(node);
    }

    @Override
    public void close() {
        servers.values().parallelStream().forEach(OperatorHttp::close);
        hosts.close();
        readModel.close();
    }
}
