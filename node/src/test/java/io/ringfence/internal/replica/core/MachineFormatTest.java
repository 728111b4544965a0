package io.ringfence.internal.replica.core;

import static io.ringfence.internal.legacy.OldFormats.FIRST;
import static io.ringfence.protocol.internal.format.Feature.HIGHEST_FORMAT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.session.Remembered;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica replays each entry in the data format that is active there. */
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

    /** A command in the log, which every replica decides on, keeps the order in the state. */
    @ParameterizedTest
    @ValueSource(ints = {FIRST, 1, 5})
    void onlyASessionHasTheBytesOfTheActiveFormat(int format) {
        var group = new MachineDriver<>(new Line(), format);
        Machine<Seats, String, Seats> machine = group.machine();
        Entry command = group.inSession(1, "\"zoe al\"");
        group.apply(command);
        machine.publishChanges();
        Payload query = Payload.utf8("\"\"");
        Outcome<Payload> changes =
                machine.startWatch(new WatchFormat.ChangesWatch(query, command.index()))
                        .poll()
                        .orElseThrow();

        assertThat(text(((Remembered.Kept) group.remembered(1)).reply()))
                .matches(format == FIRST ? ".*al.*zoe.*" : ".*zoe.*al.*");
        assertThat(
                        List.of(
                                result(machine.queries().query(query, ReadTime.ZERO)),
                                WatchFormat.changes(result(changes)).changes().get(0).what()))
                .map(MachineFormatTest::text)
                .allMatch(json -> json.matches(".*zoe.*al.*"));
    }

    /** A group with two decisions of the first format. */
    private static MachineDriver<Seats, String, Seats> first(Line line) {
        var group = new MachineDriver<>(line, FIRST);
        for (String name : List.of("zoe", "al")) {
            Payload event = Payload.utf8("{\"seats\":{\"" + name + "\":1}}");
            group.apply(group.next(Content.Decided.of(List.of(event), EntryEffects.NONE)));
        }
        return group;
    }

    /** A replica that restored a snapshot of the first format has the sorted order. */
    @Test
    void aGroupWithoutASnapshotKeepsItsOrderWhenItLeavesTheFirstFormat() {
        var group = first(new Line());
        group.machine().apply(group.next(new Content.VersionRaised(1, HIGHEST_FORMAT, false)));

        assertThat(text(result(group.submit("\"bo\"")))).matches(".*zoe.*al.*bo.*");
        assertThat(group.state().seats().keySet()).containsExactly("zoe", "al", "bo");
    }

    @Test
    void replicasLeaveTheFirstFormatWithTheOrderOfItsSnapshots() {
        var group = first(new Line());
        assertThat(group.state().seats().keySet()).containsExactly("zoe", "al");

        group.machine().apply(group.next(new Content.VersionRaised(1, HIGHEST_FORMAT, true)));
        assertThat(text(result(group.submit("\"bo\"")))).matches(".*al.*zoe.*bo.*");
        assertThat(group.state().seats().keySet()).containsExactly("al", "zoe", "bo");

        // A later version in the same format sorts nothing.
        group.machine().apply(group.next(new Content.VersionRaised(1, HIGHEST_FORMAT)));
        assertThat(text(result(group.submit("\"\"")))).matches(".*al.*zoe.*bo.*");
        assertThat(group.state().seats().keySet()).containsExactly("al", "zoe", "bo");
    }

    @Test
    void anErrorWhileLeavingTheFirstFormatHaltsTheReplica() {
        Line line = new Line();
        var group = first(line);
        Entry format = group.next(new Content.VersionRaised(1, HIGHEST_FORMAT, true));
        line.overflows = true;

        assertThatThrownBy(() -> group.machine().apply(format)).isInstanceOf(CannotApply.class);
    }
}
