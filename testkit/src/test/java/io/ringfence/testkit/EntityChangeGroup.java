package io.ringfence.testkit;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.done;
import static io.ringfence.testkit.TableKind.NEW;
import static io.ringfence.testkit.TableKind.PLAIN;
import static io.ringfence.testkit.TableNode.WITHIN;
import static io.ringfence.testkit.TableNode.assertWaits;
import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.internal.Internals;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.ImportedEntity;
import io.ringfence.entity.internal.GivenState;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Repair;
import io.ringfence.entity.internal.Repair.Replaces;
import io.ringfence.entity.internal.WholeState;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.table.Rows;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.testkit.EntityChangeTable.Row;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Takes a running group through rows of the {@link EntityChangeTable}. With manual activation, one
 * node writes as a canary does. The clients are those of services without a replica.
 */
public final class EntityChangeGroup implements AutoCloseable {
    private static final String GROUP = "table";

    private final List<Row> rows;
    private final Path directory;
    private final Set<Object> delivered = ConcurrentHashMap.newKeySet();
    private Group<?, Object, ?> group;
    private ReplicaHost<?, ?> host;
    private long sequence;

    public EntityChangeGroup(List<Row> rows, Path directory) {
        this.rows = rows;
        this.directory = directory;
    }

    public void run() throws InterruptedException {
        start(Row::before, "automatic", false);
        rows.forEach(row -> write(row.before(), "idle", PLAIN));
        start(Row::after, "manual", false);
        rows.forEach(this::writesGoOnBeforeTheActivation);
        done(host.partitioned(group).activate(WITHIN));
        rows.forEach(row -> write(row.after(), "new", NEW));

        start(Row::before, "automatic", false);
        rows.forEach(this::aRollbackRefusesOnlyWhatIsNew);

        start(Row::after, "automatic", true);
        rows.forEach(this::rollingForwardHeals);
    }

    private void writesGoOnBeforeTheActivation(Row row) {
        assertSameRowInATable(row.before(), row.after());
        assertState(row.after(), "idle", PLAIN);
        write(row.after(), "canary", PLAIN);
        write(row.before(), "earlier client", PLAIN);
        assertWaits(once(row.after().command("new", NEW)), row.name(), "ringfence activate");
        if (row.inState()) {
            assertWaits(once(importing(row.after(), NEW)), row.name(), "ringfence activate");
        }
    }

    private static <S> void assertSameRowInATable(TableKind<S, ?> active, TableKind<?, ?> next) {
        S state = active.state(PLAIN);
        assertThat(Rows.of(next, active, state)).isEqualTo(Rows.of(active, active, state));
    }

    /** Imports the state as an export of that release shows it. */
    private static <S> Repair importing(TableKind<S, ?> entity, int state) {
        Kind<S, ?, ?, ?> kind = Kind.of(entity);
        String id = EntityIds.of(kind.name(), "imported");
        int revision = kind.states().last();
        byte[] stored = kind.states().write(id, entity.state(state), revision);
        GivenState given = new GivenState(WholeState.of(kind, id, stored).json(), revision, true);
        return new Repair.Import(id, Optional.of(given), Optional.empty(), Replaces.ALWAYS, "", 0);
    }

    /** A group that has never had the earlier release has stored none of its defaults. */
    public void importIntoANewGroup() throws InterruptedException {
        start(Row::after, "automatic", false);
        rows.forEach(row -> write(row.after(), "idle", PLAIN));
        rows.forEach(this::exportsOfBothReleasesAreImported);
    }

    private void exportsOfBothReleasesAreImported(Row row) {
        assertImported(row, row.before(), PLAIN);
        assertImported(row, row.after(), NEW);
        assertImported(row, row.after(), PLAIN);
        assertImportedFromJava(row, row.before(), PLAIN);
        assertImportedFromJava(row, row.after(), NEW);
        assertImportedFromJava(row, row.after(), PLAIN);
    }

    private <S> void assertImportedFromJava(Row row, TableKind<S, ?> release, int state) {
        var element = ImportedEntity.of("java", release.state(state)).withSequence(++sequence);
        var totals =
                Source.single(element)
                        .via(client(release).importFlow())
                        .runWith(Sink.last(), host.system());
        assertThat(totals).as(row.name()).succeedsWithin(WITHIN);
        assertState(row.after(), "java", state);
    }

    private void assertImported(Row row, TableKind<?, ?> exporter, int state) {
        done(once(importing(exporter, state)).thenApply(outcome -> outcome.map(any -> true)));
        SortedMap<String, ?> page = done(client(row.after()).scan("i", "", 2, WITHIN));
        assertThat(page)
                .as(row.name())
                .isEqualTo(
                        Map.of(
                                "idle",
                                row.after().state(PLAIN),
                                "imported",
                                row.after().state(state)));
    }

    private void aRollbackRefusesOnlyWhatIsNew(Row row) {
        assertState(row.before(), "canary", PLAIN);
        write(row.before(), "idle", PLAIN);
        write(row.after(), "later client", PLAIN);
        if (row.inState()) {
            assertWaits(once(row.before().command("new", PLAIN)), row.name(), row + "/new");
            assertWaits(client(row.before()).state("new", WITHIN), row.name());
            assertThat(once(importing(row.after(), NEW)).toCompletableFuture().join())
                    .as(row.name())
                    .isInstanceOf(Outcome.Rejected.class);
        } else {
            assertState(row.before(), "new", NEW);
        }
    }

    private void rollingForwardHeals(Row row) {
        assertState(row.after(), "new", NEW);
        for (String key : List.of("idle", "canary", "earlier client", "later client")) {
            assertState(row.after(), key, PLAIN);
            await(() -> assertThat(delivered).contains(row.after().command(key, PLAIN)));
        }
        assertThat(delivered).contains(row.after().command("new", NEW));
        exportsOfBothReleasesAreImported(row);
    }

    /** Without a session, so that the rejection is not retried. */
    private CompletionStage<? extends Outcome<?>> once(Object command) {
        return Internals.of(host.partitioned(group))
                .current()
                .orElseThrow()
                .replica(0)
                .orElseThrow()
                .submit(command, WITHIN);
    }

    private <S, C extends TableKind.Select> EntityClient<S, C, Void> client(TableKind<S, C> kind) {
        return RingfenceClient.get(host.system()).entities(GROUP, kind);
    }

    /** The resulting state arrives as a change, like those of a watch. */
    private <S, C extends TableKind.Select> void write(
            TableKind<S, C> kind, String key, int state) {
        assertThat(done(client(kind).submitAndAwait(kind.command(key, state), WITHIN, any -> true)))
                .isEqualTo(kind.state(state));
    }

    private void assertState(TableKind<?, ?> kind, String key, int state) {
        assertThat(done(client(kind).state(key, WITHIN)))
                .as("%s/%s", kind.name(), key)
                .isEqualTo(kind.state(state));
    }

    @SuppressWarnings("unchecked") // a group of entities takes the commands of all its kinds
    private void start(Function<Row, TableKind<?, ?>> release, String activation, boolean delivers)
            throws InterruptedException {
        close();
        Entity<?, ?, ?, ?>[] kinds = rows.stream().map(release).toArray(Entity<?, ?, ?, ?>[]::new);
        group = (Group<?, Object, ?>) Group.of(GROUP, kinds).withVoters("r1");
        var setup =
                TestHosts.alone(
                        group,
                        directory,
                        ConfigFactory.parseString("ringfence.activation = " + activation)
                                .withFallback(TestSettings.QUICK_CLUSTER)
                                .withFallback(TestSettings.REPLICA));
        var outbox =
                EntityOutbox.each(
                        TableKind.OUTBOX,
                        TableKind.Select.class,
                        (key, next) -> {
                            delivered.add(next.event());
                            return Optional.empty();
                        });
        host = (delivers ? setup.withOutbox(group, outbox) : setup).start();
    }

    @Override
    public void close() {
        if (host != null) host.close();
    }
}
