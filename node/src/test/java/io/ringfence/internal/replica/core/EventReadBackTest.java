package io.ringfence.internal.replica.core;

import static io.ringfence.internal.replica.core.MachineDriver.failure;
import static io.ringfence.internal.replica.core.MachineDriver.replicated;
import static io.ringfence.protocol.internal.format.Feature.HIGHEST_FORMAT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventCodec;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * The leader applies an event as its codec decodes it, and appends none that comes back changed.
 */
class EventReadBackTest {
    record Joined(Map<String, Integer> seats) {}

    record Queue(List<String> names) {}

    /** The state depends on the order of a map in the event. */
    private static class Line implements EventSourced<Queue, String, Joined, Integer> {
        @Override
        public Queue empty() {
            return new Queue(List.of());
        }

        @Override
        public Decision<Joined, Integer> decide(Queue state, Context context, String names) {
            return Decision.persist(joined(names), 1);
        }

        @Override
        public Queue apply(Queue state, Joined event) {
            List<String> names = new ArrayList<>(state.names());
            names.addAll(event.seats().keySet());
            return new Queue(List.copyOf(names));
        }
    }

    private static Joined joined(String names) {
        Map<String, Integer> seats = new LinkedHashMap<>();
        for (String name : names.split(" ", -1)) seats.put(name, 1);
        return new Joined(seats);
    }

    /** A line whose own codec changes the names on their way. */
    private static Line withCodec(UnaryOperator<String> reading) {
        return new Line() {
            @Override
            public EventCodec<Joined> events() {
                return new EventCodec<>() {
                    @Override
                    public byte[] encode(Joined event) {
                        return String.join(" ", event.seats().keySet()).getBytes(UTF_8);
                    }

                    @Override
                    public Joined decode(byte[] bytes) {
                        return joined(reading.apply(new String(bytes, UTF_8)));
                    }
                };
            }
        };
    }

    /** The state of the leader's node, which must be that of the other nodes too. */
    private static List<String> agreed(Line line) {
        var leader = new MachineDriver<>(line, HIGHEST_FORMAT);
        var follower = new MachineDriver<>(line, HIGHEST_FORMAT);
        Entry entry = leader.decide(leader.command("\"zoe al\""));
        assertThat(leader.apply(entry)).isInstanceOf(Outcome.Done.class);
        follower.apply(replicated(entry));
        assertThat(leader.state()).isEqualTo(follower.state());
        return leader.state().names();
    }

    private static String rejected(Line line) {
        var leader = new MachineDriver<>(line, HIGHEST_FORMAT);
        Entry entry = leader.decide(leader.command("\"zoe al\""));
        assertThat(((Content.Decided) entry.content()).events()).isEmpty();
        return failure(leader.apply(entry));
    }

    @Test
    void everyReplicaAppliesTheMapInItsOrder() {
        assertThat(agreed(new Line())).containsExactly("zoe", "al");
    }

    @Test
    void anEventThatComesBackChangedIsRejectedWithTheDifference() {
        Line line = withCodec(names -> names.replace("zoe", "zoey"));

        assertThat(rejected(line)).contains("Joined", "seats", "zoey");
    }

    @Test
    void anotherOrderIsADifference() {
        Line line = withCodec(names -> "al zoe");

        assertThat(rejected(line)).contains("seats");
    }

    @Test
    void anEventThatCannotBeDecodedIsRejected() {
        Line line =
                withCodec(
                        names -> {
                            throw new IllegalArgumentException("too many names");
                        });
        assertThat(rejected(line)).contains("Joined", "too many names");
    }
}
