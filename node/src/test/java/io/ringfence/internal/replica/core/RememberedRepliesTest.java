package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.Outcome;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** Replicas compare the replies that their sessions remember, also when their releases differ. */
class RememberedRepliesTest {
    record Line(long sum) {}

    record Plain(List<Line> lines) {}

    record NotedLine(long sum, String note) {}

    record Noted(String author, List<NotedLine> lines) {}

    private record Adder<R>(Class<R> type, LongFunction<R> reply)
            implements StateMachine<Long, Long, R> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Applied<Long, R> apply(Long state, Context context, Long command) {
            return new Applied<>(state + command, reply.apply(state + command));
        }

        @Override
        public Codec<Long, R> codec() {
            return JsonCodec.of(Long.class, type);
        }

        @Override
        public SnapshotCodec<Long> snapshots() {
            return JsonCodec.snapshots(Long.class);
        }
    }

    private static final Adder<Plain> EARLIER =
            new Adder<>(Plain.class, sum -> new Plain(List.of(new Line(sum))));
    private static final Adder<Noted> LATER =
            new Adder<>(Noted.class, sum -> new Noted("ann", List.of(new NotedLine(sum, "new"))));
    private static final String NOTED =
            "{\"author\":\"ann\",\"lines\":[{\"note\":\"new\",\"sum\":7}]}";

    /** A replica of that release, with a session, in a group whose active release is the other. */
    private static <R> Machine<Long, Long, R> replica(Adder<R> release, Adder<?> active) {
        Machine<Long, Long, R> machine =
                new Machine<>(
                        release,
                        1_000,
                        new ChangeHistory<>(release.codec(), 1_000, () -> 0),
                        Contexts.of(release));
        TypeShape shape = MachineFormats.types(active).shape();
        machine.apply(entry(1, new Content.VersionRaised(1, Feature.HIGHEST_FORMAT, false, shape)));
        machine.apply(
                entry(2, new Content.OpenSession(new SessionLimits(100, 1, 10, 1_000), false)));
        return machine;
    }

    private static Entry entry(long index, Content content) {
        return Entry.of(EntryId.of(1, index), 0, content);
    }

    private static <R> String add(Machine<Long, Long, R> machine, long index) {
        Content add =
                new Content.Command(
                        Payload.utf8("7"), Optional.of(new InSession(EntryId.of(1, 2), 1, 1)));
        Outcome<Payload> outcome = machine.outcome(machine.apply(entry(index, add)).orElseThrow());
        return outcome.orElseThrow().utf8();
    }

    @Test
    void aNewFieldOfAReplyIsSentButNotRememberedDuringTheRollout() {
        Machine<Long, Long, Plain> earlier = replica(EARLIER, EARLIER);
        Machine<Long, Long, Noted> later = replica(LATER, EARLIER);

        assertThat(add(earlier, 3)).isEqualTo("{\"lines\":[{\"sum\":7}]}");
        assertThat(add(later, 3)).isEqualTo(NOTED);

        assertThat(later.content().sessions()).isEqualTo(earlier.content().sessions());
    }

    @Test
    void itIsRememberedOnceItsReleaseIsActive() {
        Machine<Long, Long, Noted> later = replica(LATER, LATER);

        assertThat(List.of(add(later, 3), add(later, 4))).containsOnly(NOTED);
    }
}
