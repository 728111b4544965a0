package io.ringfence.internal.replica;

import static io.ringfence.api.internal.codec.JsonFormat.FIRST;
import static io.ringfence.internal.replica.MachineDriver.replicated;
import static io.ringfence.protocol.format.Feature.ORDERED_JSON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.codec.JsonFormat;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.internal.metrics.GroupMetrics;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.leader.ReadTime;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.SpeculativeState;
import io.ringfence.protocol.session.Remembered;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state machine's JSON is in the data format that is active at each entry. */
class MachineFormatTest {
    record Seats(Map<String, Integer> seats) {}

    /** Each event has all seats, in the order of arrival. Only the first format sorts them. */
    private static final class Line implements EventSourced<Seats, String, Seats, Seats> {
        private boolean overflows;

        @Override
        public Seats empty() {
            if (overflows) throw new StackOverflowError();
            return new Seats(Map.of());
        }

        @Override
        public Decision<Seats, Seats> decide(Seats state, Context context, String names) {
            if (names.isEmpty()) return Decision.reply(state);
            Map<String, Integer> seats = new LinkedHashMap<>();
            for (String name : names.split(" ", -1)) seats.put(name, 1);
            Seats event = new Seats(seats);
            return Decision.persist(event, apply(state, event));
        }

        @Override
        public Seats apply(Seats state, Seats event) {
            Map<String, Integer> seats = new LinkedHashMap<>(state.seats());
            seats.putAll(event.seats());
            return new Seats(seats);
        }

        @Override
        public Optional<Seats> change(Seats before, Context at, List<Seats> events, Seats after) {
            return Optional.of(after);
        }

        @Override
        public Function<Seats, Optional<Seats>> watched(String query) {
            return Optional::of;
        }
    }

    private static String text(Payload payload) {
        return new String(payload.toByteArray(), UTF_8);
    }

    private static Payload result(Outcome<Payload> outcome) {
        return outcome.orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void allBytesAreInTheActiveFormat(int format) {
        var group = new MachineDriver<>(new Line(), format);
        Machine<Seats, String, Seats> machine = group.machine();
        // A command in the log, which every replica decides on, keeps the order in the state.
        Entry command = group.inSession(1, "\"zoe al\"");
        Payload reply = result(group.apply(command));
        machine.publishChanges();
        Payload query = Payload.utf8("\"\"");
        Outcome<Payload> changes =
                machine.startWatch(new WatchFormat.ChangesWatch(query, command.index()))
                        .poll()
                        .orElseThrow();
        Content.Decided decided =
                (Content.Decided) group.decide(group.command("\"zoe al\"")).content();
        SnapshotContent<Seats> snapshot = machine.content();

        assertThat(
                        List.of(
                                reply,
                                ((Remembered.Kept) group.remembered(1)).reply(),
                                result(machine.queries().query(query, ReadTime.ZERO)),
                                WatchFormat.changes(result(changes)).changes().get(0).what(),
                                decided.events().get(0),
                                decided.reply(),
                                Payload.wrap(snapshot.codec().encode(snapshot.state(), 1).next())))
                .map(MachineFormatTest::text)
                .allMatch(json -> json.matches(format == FIRST ? ".*al.*zoe.*" : ".*zoe.*al.*"));
        assertThat(snapshot.codec().version())
                .isEqualTo(JsonFormat.in(format, new Line().snapshots()).version());
    }

    /** A replica that restored a snapshot of the first format has the sorted order. */
    @Test
    void aGroupWithoutASnapshotKeepsItsOrderWhenItLeavesTheFirstFormat() {
        var group = new MachineDriver<>(new Line(), FIRST);
        group.submit("\"zoe\"");
        group.submit("\"al\"");
        SpeculativeState leader =
                group.machine()
                        .speculativeState(1_000, GroupMetrics.none().replica())
                        .orElseThrow();

        Entry raised = group.next(new Content.VersionRaised(1, ORDERED_JSON.format(), false));
        group.machine().apply(raised);
        Entry decided =
                leader.after(raised)
                        .decide(group.command("\"bo\""), 1, ORDERED_JSON.format())
                        .entry();
        assertThat(text(result(group.apply(replicated(decided))))).matches(".*zoe.*al.*bo.*");
        assertThat(group.state().seats().keySet()).containsExactly("zoe", "al", "bo");
    }

    @Test
    void leaderAndReplicasLeaveTheFirstFormatWithTheOrderOfItsSnapshots() {
        var group = new MachineDriver<>(new Line(), FIRST);
        group.submit("\"zoe\"");
        group.submit("\"al\"");
        assertThat(group.state().seats().keySet()).containsExactly("zoe", "al");
        SpeculativeState leader =
                group.machine()
                        .speculativeState(1_000, GroupMetrics.none().replica())
                        .orElseThrow();

        Entry format = group.next(new Content.VersionRaised(1, ORDERED_JSON.format(), true));
        group.machine().apply(format);
        SpeculativeState.Prepared decided =
                leader.after(format).decide(group.command("\"bo\""), 1, ORDERED_JSON.format());
        assertThat(text(result(group.apply(replicated(decided.entry())))))
                .matches(".*al.*zoe.*bo.*");
        assertThat(group.state().seats().keySet()).containsExactly("al", "zoe", "bo");

        // A later version in the same format sorts nothing.
        Entry version = group.next(new Content.VersionRaised(1, ORDERED_JSON.format()));
        group.machine().apply(version);
        Entry read =
                decided.after()
                        .after(version)
                        .decide(group.command("\"\""), 1, ORDERED_JSON.format())
                        .entry();
        assertThat(text(result(group.apply(read)))).matches(".*al.*zoe.*bo.*");
        assertThat(group.state().seats().keySet()).containsExactly("al", "zoe", "bo");
    }

    @Test
    void anErrorWhileLeavingTheFirstFormatHaltsTheReplicaAndStopsTheLeadersDecisions() {
        Line line = new Line();
        var group = new MachineDriver<>(line, FIRST);
        SpeculativeState leader =
                group.machine()
                        .speculativeState(1_000, GroupMetrics.none().replica())
                        .orElseThrow();
        Entry format = group.next(new Content.VersionRaised(1, ORDERED_JSON.format(), true));
        line.overflows = true;

        assertThatThrownBy(() -> group.machine().apply(format)).isInstanceOf(CannotApply.class);
        Entry refused =
                leader.after(format)
                        .decide(group.command("\"bo\""), 1, ORDERED_JSON.format())
                        .entry();
        assertThat(((Content.Decided) refused.content()).refusal().orElseThrow())
                .contains("StackOverflowError");
    }
}
