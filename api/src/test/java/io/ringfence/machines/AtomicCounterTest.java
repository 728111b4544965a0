package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.CounterCommand.Add;
import io.ringfence.machines.CounterCommand.CompareAndSet;
import io.ringfence.machines.CounterCommand.Get;
import io.ringfence.machines.CounterReply.Mismatch;
import io.ringfence.machines.CounterReply.Value;
import io.ringfence.protocol.EntryId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AtomicCounterTest {
    private static final StateMachine<Long, CounterCommand, CounterReply> MACHINE =
            AtomicCounter.machine();
    private static final Codec<CounterCommand, CounterReply> CODEC = MACHINE.codec();

    private long state = MACHINE.empty();

    private CounterReply apply(CounterCommand command) {
        Context context = new Context(EntryId.of(1, 1), 0, 1, 0, Map.of());
        Applied<Long, CounterReply> applied = MACHINE.apply(state, context, command);
        state = applied.state();
        return applied.reply();
    }

    @Test
    void theCounterStartsAtZeroAndAdds() {
        assertThat(MACHINE.query(state, new Get())).isEqualTo(new Value(0));
        assertThat(apply(new Add(5))).isEqualTo(new Value(5));
        assertThat(apply(new Add(-7))).isEqualTo(new Value(-2));
        assertThat(apply(new Get())).isEqualTo(new Value(-2));
    }

    @Test
    void compareAndSetRequiresTheExpectedValue() {
        apply(new Add(5));
        assertThat(apply(new CompareAndSet(4, 9))).isEqualTo(new Mismatch(5));
        assertThat(state).isEqualTo(5);
        assertThat(apply(new CompareAndSet(5, 9))).isEqualTo(new Value(9));
        assertThat(state).isEqualTo(9);
        long large = 1L << 40;
        apply(new CompareAndSet(9, large));
        assertThat(apply(new CompareAndSet(large, 1))).isEqualTo(new Value(1));
    }

    @ParameterizedTest
    @CsvSource({Long.MAX_VALUE + ",1", Long.MIN_VALUE + ",-1"})
    void anOverflowIsRejected(long before, long delta) {
        apply(new CompareAndSet(0, before));
        assertThatThrownBy(() -> apply(new Add(delta)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(before + " and " + delta + " have no sum in 64 bits");
        assertThat(state).isEqualTo(before);
    }

    @Test
    void aWriteIsRejectedAsAQuery() {
        assertThatThrownBy(() -> MACHINE.query(state, new Add(1)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void commandsMatchTheirGoldenBytes() {
        Map<String, CounterCommand> golden =
                Map.of(
                        "0a020801", new Add(-1),
                        "0a00", new Add(0),
                        "1200", new Get(),
                        "1a0408081003", new CompareAndSet(4, -2));
        golden.forEach(
                (hex, command) -> {
                    assertThat(CODEC.encodeCommand(command))
                            .asHexString()
                            .isEqualToIgnoringCase(hex);
                    assertThat(CODEC.decodeCommand(bytes(hex))).isEqualTo(command);
                });
    }

    @Test
    void repliesMatchTheirGoldenBytes() {
        Map<String, CounterReply> golden =
                Map.of("0a020854", new Value(42), "12020853", new Mismatch(-42));
        golden.forEach(
                (hex, reply) -> {
                    assertThat(CODEC.encodeReply(reply)).asHexString().isEqualToIgnoringCase(hex);
                    assertThat(CODEC.decodeReply(bytes(hex))).isEqualTo(reply);
                });
    }

    @Test
    void unknownMessagesAreRejected() {
        assertThatThrownBy(() -> CODEC.decodeCommand(bytes("7a00"))).hasMessageContaining("know");
        assertThatThrownBy(() -> CODEC.decodeReply(bytes("7a00"))).hasMessageContaining("know");
        assertThatThrownBy(() -> CODEC.decodeCommand(bytes("0aff")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, -1, Long.MAX_VALUE, Long.MIN_VALUE})
    void theStateSurvivesASnapshot(long value) {
        List<byte[]> records = new ArrayList<>();
        MACHINE.snapshots().encode(value).forEachRemaining(records::add);
        assertThat(MACHINE.snapshots().decode(records.iterator())).isEqualTo(value);
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }
}
