package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.testkit.ChangeTable.Change;
import io.ringfence.testkit.ChangeTable.Expected;
import io.ringfence.testkit.ChangeTable.Place;
import io.ringfence.testkit.ChangeTable.Row;
import io.ringfence.testkit.TableShop.Action;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each row of the {@link ChangeTable}, as {@link MachineCheck#history} judges it. */
@Tag("ci")
class ChangeTableTest {
    private static final List<Row> REMOVED =
            List.of(
                    ChangeTable.row(Change.KIND_REMOVED, Place.EVENT),
                    ChangeTable.row(Change.CONSTANT_REMOVED, Place.EVENT),
                    ChangeTable.row(Change.FIELD_REMOVED, Place.EVENT),
                    ChangeTable.row(Change.FIELD_REMOVED, Place.STATE));

    @TempDir static Path classes;
    private static TableReleases releases;
    @TempDir Path history;

    static List<Row> rows() {
        return ChangeTable.ROWS;
    }

    static List<Row> removed() {
        return REMOVED;
    }

    @BeforeAll
    static void compile() throws IOException {
        releases = new TableReleases(classes);
        for (Row row : rows()) {
            releases.add("before_" + row.field(), List.of(row), List.of());
            releases.add("after_" + row.field(), List.of(row), List.of(row));
        }
        for (Row row : REMOVED) {
            String name = row.subject().substring(row.subject().indexOf(row.name()));
            releases.add("retired_" + row.field(), List.of(row), List.of(row), name);
        }
        releases.compile();
    }

    @AfterAll
    static void close() throws IOException {
        releases.close();
    }

    /** Returns what the check prints about the release. */
    private String check(String release, Row row, Action action) {
        String name = release + "_" + row.field();
        var shop = row.place() == Place.MESSAGE ? releases.keyed(name) : releases.shop(name);
        return Printed.about(
                "this release",
                MachineCheck.of(() -> shop)
                        .commands(
                                random ->
                                        shop.command(
                                                action,
                                                random.nextBoolean() ? row.name() : "other"))
                        .seeds(0)
                        .history(new HistoryFolder(history, true)));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void aChangeWorksWaitsOrIsRefused(Row row) {
        assertThat(check("before", row, Action.USE)).isEmpty();
        if (row.expected() == Expected.REFUSED) {
            assertThatThrownBy(() -> check("after", row, Action.USE))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageStartingWith("a node would refuse this release")
                    .hasMessageContaining(row.subject() + " was ");
        } else if (row.expected() == Expected.WAITS) {
            assertThat(check("after", row, Action.USE)).contains(row.subject(), "waits until");
        } else {
            assertThat(check("after", row, Action.USE)).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("removed")
    void aRetiredNamePassesAlthoughTheHistoryHasIt(Row row) {
        check("before", row, Action.USE);
        assertThat(history.resolve("Shop-events.jsonl")).content().contains(row.field());
        assertThat(check("retired", row, Action.USE)).isEmpty();
        assertThat(check("retired", row, Action.USE)).isEmpty();
    }

    @Test
    void aNewFieldOfTheStateThatAnOldEventFillsIsFound() {
        Row row = ChangeTable.row(Change.FIELD_ADDED, Place.STATE);
        check("before", row, Action.WITHOUT_FLAG);
        assertThatThrownBy(() -> check("after", row, Action.WITHOUT_FLAG))
                .hasMessageContainingAll(
                        "results in a different state",
                        row.subject() + " is new, and replicas would differ in it");
    }
}
