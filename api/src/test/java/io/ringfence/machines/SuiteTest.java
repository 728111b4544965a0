package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Check;
import io.ringfence.machines.LeaseCommand.Release;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Full;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.LeaseReply.Held;
import io.ringfence.machines.LeaseReply.Released;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply.Changed;
import io.ringfence.machines.RegistryReply.Stored;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampReply.Taken;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SuiteTest {
    private static final StateMachine<Suite.State, SuiteCommand, SuiteReply> MACHINE =
            Suite.machine();
    private static final Codec<SuiteCommand, SuiteReply> CODEC = MACHINE.codec();
    private static final EntryId TOKEN = EntryId.of(3, 300);
    private static final byte[] HI = {'h', 'i'};

    private Suite.State state = MACHINE.empty();
    private long index;

    private SuiteReply apply(SuiteCommand command) {
        Context context = new Context(EntryId.of(1, ++index), 5, 1, 5, Map.of());
        Applied<Suite.State, SuiteReply> applied = MACHINE.apply(state, context, command);
        state = applied.state();
        return applied.reply();
    }

    /** Written by the first version with leases. Stored in logs, so it must stay readable. */
    private static Map<String, SuiteCommand> goldenCommands() {
        Map<String, SuiteCommand> golden = new LinkedHashMap<>();
        golden.put("0a070a016b120200ff", new Put("k", new byte[] {0, -1}));
        golden.put("1a030a016b", new Get("k"));
        golden.put("a2060b0a090a016e120168188827", new Acquire("n", "h", 5_000));
        golden.put("a2060c120a0a016e1205080310ac02", new Renew("n", TOKEN, OptionalLong.empty()));
        golden.put(
                "a2060f120d0a016e1205080310ac02188827",
                new Renew("n", TOKEN, OptionalLong.of(5_000)));
        golden.put("a2060c1a0a0a016e1205080310ac02", new Release("n", TOKEN));
        golden.put("a2060c220a0a016e1205080310ac02", new Check("n", TOKEN));
        golden.put("aa06040a020801", new Take(1));
        golden.put("aa06060a0408c0843d", new Take(1_000_000));
        golden.put("ba06080a016e1201611805", new ListLeases("n", "a", 5));
        return golden;
    }

    private static Map<String, SuiteReply> goldenReplies() {
        Map<String, SuiteReply> golden = new LinkedHashMap<>();
        golden.put("0a0308ac02", new Stored(Index.of(300)));
        golden.put("a2060c0a0a0a05080310ac02108827", new Granted(TOKEN, 5_000));
        golden.put("a2060812060a0168108827", new Held("h", 5_000));
        golden.put("a206091a070a05080310ac02", new Fenced(Optional.of(TOKEN)));
        golden.put("a206021a00", new Fenced(Optional.empty()));
        golden.put("a2060922070a05080310ac02", new Released(TOKEN));
        golden.put("a206052a0308904e", new Full(10_000));
        golden.put("aa06070a050888271007", new Taken(5_000, 7));
        golden.put(
                "ba06140a100a016e1201681a05080310ac022088271001",
                new LeaseListing(List.of(new LeaseListing.Item("n", "h", TOKEN, 5_000)), true));
        return golden;
    }

    @TestFactory
    Stream<DynamicTest> everyGoldenCommandIsWrittenAndReadTheSame() {
        return goldenCommands().entrySet().stream()
                .map(e -> DynamicTest.dynamicTest(e.getValue().toString(), () -> command(e)));
    }

    private static void command(Map.Entry<String, SuiteCommand> golden) {
        assertThat(CODEC.encodeCommand(golden.getValue()))
                .asHexString()
                .isEqualToIgnoringCase(golden.getKey());
        assertThat(CODEC.decodeCommand(bytes(golden.getKey()))).isEqualTo(golden.getValue());
    }

    @TestFactory
    Stream<DynamicTest> everyGoldenReplyIsWrittenAndReadTheSame() {
        return goldenReplies().entrySet().stream()
                .map(e -> DynamicTest.dynamicTest(e.getValue().toString(), () -> reply(e)));
    }

    private static void reply(Map.Entry<String, SuiteReply> golden) {
        assertThat(CODEC.encodeReply(golden.getValue()))
                .asHexString()
                .isEqualToIgnoringCase(golden.getKey());
        assertThat(CODEC.decodeReply(bytes(golden.getKey()))).isEqualTo(golden.getValue());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "9a0c00", "a20600", "aa0600", "a20604220a0a01", "ff"})
    void unknownOrCorruptBytesAreRejected(String hex) {
        assertThatThrownBy(() -> CODEC.decodeCommand(bytes(hex)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> CODEC.decodeReply(bytes(hex)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aMalformedTokenIsRejected() {
        String negative = "a20615220e0a016e120908ffffffffffffffffff01";
        assertThatThrownBy(() -> CODEC.decodeCommand(bytes(negative)))
                .isInstanceOf(IllegalArgumentException.class);
        String missing = "a2060522030a016e";
        assertThatThrownBy(() -> CODEC.decodeCommand(bytes(missing)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("no lease has the token 0/0");
    }

    @Test
    void eachMachineGetsItsOwnCommands() {
        assertThat(apply(new Put("k", new byte[] {1}))).isEqualTo(new Stored(Index.of(1)));
        assertThat(apply(new Acquire("n", "h", 7))).isEqualTo(new Granted(EntryId.of(1, 2), 7));
        assertThat(apply(new Take(2))).isEqualTo(new Taken(5_000, 2));
        assertThat(apply(new Take(1))).isEqualTo(new Taken(5_002, 1));
        assertThat(MACHINE.query(state, new Get("k"))).isInstanceOf(Value.class);
        assertThat(state.keys()).containsOnlyKeys("k");
        assertThat(state.leases()).containsOnlyKeys("n");
    }

    @Test
    void aSnapshotListsKeysThenLeasesThenTimestamps() {
        apply(new Put("k", HI));
        apply(new Acquire("n", "h", 5_000));
        apply(new Take(7));
        assertThat(records(state))
                .containsExactly(
                        "0a016b10011a026869",
                        "a206120a016e1201681a0408011002208827288d27",
                        "aa0603088f27");
        assertThat(decoded(records(state))).isEqualTo(state);
    }

    @Test
    void aSnapshotWithOnlyKeysEqualsARegistrySnapshot() {
        apply(new Put("k", HI));
        List<String> alone = new ArrayList<>();
        Registry.machine()
                .snapshots()
                .encode(state.keys())
                .forEachRemaining(record -> alone.add(HexFormat.of().formatHex(record)));
        assertThat(records(state)).isEqualTo(alone);
        assertThat(decoded(alone).keys().get("k").bytes()).isEqualTo(Payload.utf8("hi"));
        assertThat(decoded(List.of())).isEqualTo(MACHINE.empty());
    }

    @Test
    void aRecordOfALaterVersionIsRejected() {
        assertThatThrownBy(() -> decoded(List.of("ba0600")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("does not know");
    }

    private static List<String> records(Suite.State state) {
        List<String> records = new ArrayList<>();
        MACHINE.snapshots()
                .encode(state)
                .forEachRemaining(record -> records.add(HexFormat.of().formatHex(record)));
        return records;
    }

    private static Suite.State decoded(List<String> records) {
        return MACHINE.snapshots().decode(records.stream().map(SuiteTest::bytes).iterator());
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    @Test
    void onlyTheRegistryHasChangesToWatch() {
        Suite.State before = state;
        Put put = new Put("k", HI);
        SuiteReply reply = apply(put);
        Changed change = new Changed("k", Optional.of(new Value(Index.of(1), Payload.wrap(HI))));
        Context now = new Context(EntryId.of(1, 1), 5, 1, 5, Map.of());
        assertThat(MACHINE.change(before, now, put, new Applied<>(state, reply))).contains(change);
        assertThat(MACHINE.watched(new Get("k")).apply(change)).contains(change);
        assertThat(MACHINE.watched(new Get("l")).apply(change)).isEmpty();
        Take take = new Take(1);
        assertThat(MACHINE.change(state, now, take, new Applied<>(state, apply(take)))).isEmpty();
        assertThatThrownBy(() -> MACHINE.watched(take))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("registry");
    }
}
