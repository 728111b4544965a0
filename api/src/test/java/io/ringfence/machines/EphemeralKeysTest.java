package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.EphemeralCommand.NextExpiry;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.EphemeralReply.ExpiresAt;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Check;
import io.ringfence.machines.LeaseCommand.Release;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.ListKeys;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply.ConditionFailed;
import io.ringfence.machines.RegistryReply.Stored;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Registry keys that are attached to a lease. */
class EphemeralKeysTest {
    private static final StateMachine<Suite.State, SuiteCommand, SuiteReply> MACHINE =
            Suite.machine();
    private static final Codec<SuiteCommand, SuiteReply> CODEC = MACHINE.codec();
    private static final EntryId TOKEN = EntryId.of(3, 300);
    private static final Check TIME = new Check("nobody's", TOKEN);

    private Suite.State state = MACHINE.empty();
    private long index;
    private long now = 1_000;
    private long steps;

    private SuiteReply apply(SuiteCommand command) {
        Context context = new Context(EntryId.of(1, ++index), now + steps, 1, now, Map.of());
        Applied<Suite.State, SuiteReply> applied = MACHINE.apply(state, context, command);
        state = applied.state();
        return applied.reply();
    }

    private EntryId acquire(String lease, long ttlMillis) {
        return ((Granted) apply(new Acquire(lease, "h", ttlMillis))).token();
    }

    private static PutEphemeral put(String key, String lease, EntryId token) {
        return new PutEphemeral(new Put(key, new byte[] {1}), lease, token);
    }

    private void stored(String key, String lease, EntryId token) {
        assertThat(apply(put(key, lease, token))).isEqualTo(new Stored(Index.of(index)));
    }

    private List<String> keys() {
        return List.copyOf(state.keys().keySet());
    }

    @Test
    void aStepOfTheClockShortensNeitherALeaseNorItsKeys() {
        EntryId a = acquire("a", 100);
        stored("a/1", "a", a);
        steps = 5_000;
        now += 99;
        stored("a/2", "a", a);
        assertThat(apply(new Acquire("a", "other", 100))).isEqualTo(new LeaseReply.Held("h", 1));
        assertThat(keys()).containsExactly("a/1", "a/2");
        now += 1;
        assertThat(apply(new Check("a", a))).isInstanceOf(LeaseReply.Fenced.class);
        assertThat(keys()).isEmpty();
    }

    @Test
    void afterAStepTheNextExpiryIsADateAndAListingHasTheTimeThatIsLeft() {
        EntryId a = acquire("a", 100);
        stored("a/1", "a", a);
        steps = 5_000;
        ExpiresAt date = new ExpiresAt(OptionalLong.of(6_100));
        assertThat(apply(new NextExpiry())).isEqualTo(date);
        assertThat(atLeader(new NextExpiry())).isEqualTo(date);
        assertThat(((LeaseListing) atLeader(new ListLeases("", "", 9))).items())
                .containsExactly(new LeaseListing.Item("a", "h", a, 100));
    }

    @Test
    void onlyAReadOfAnExpiredKeyWaitsForTheEntryThatRemovesIt() {
        stored("a/1", "a", acquire("a", 100));
        stored("b/1", "b", acquire("b", 1_000));
        var reservation = MACHINE.reservation(Duration.ofSeconds(1)).orElseThrow();
        List<SuiteCommand> ofA = List.of(new Get("a/1"), new ListKeys("a", "", 9));
        assertThat(ofA).allMatch(query -> reservation.use(state, now, query).isEmpty());

        now += 200;

        assertThat(reservation.use(state, now, new Get("b/1"))).isEmpty();
        assertThat(reservation.use(state, now, new ListKeys("b", "", 9))).isEmpty();
        for (SuiteCommand query : ofA) {
            var use = reservation.use(state, now, query).orElseThrow();
            assertThat(use.reply()).isEmpty();
            assertThat(use.reserve()).contains(new NextExpiry());
        }
        assertThat(reservation.plus(apply(new NextExpiry()))).isEqualTo(reservation);
        assertThat(keys()).containsExactly("b/1");
    }

    private SuiteReply atLeader(SuiteCommand query) {
        var reservation = MACHINE.reservation(Duration.ofSeconds(1)).orElseThrow();
        return reservation.use(state, now + steps, now, query).orElseThrow().reply().orElseThrow();
    }

    @Test
    void theFirstEntryAfterExpiryRemovesTheKey() {
        EntryId a = acquire("a", 100);
        EntryId b = acquire("b", 200);
        stored("a/1", "a", a);
        stored("a/2", "a", a);
        stored("b/1", "b", b);
        apply(new Put("plain", new byte[0]));
        now += 99;
        apply(TIME);
        assertThat(keys()).containsExactly("a/1", "a/2", "b/1", "plain");
        now += 1;
        assertThat(keys()).hasSize(4);
        apply(TIME);
        assertThat(keys()).containsExactly("b/1", "plain");
        now += 100;
        apply(TIME);
        assertThat(keys()).containsExactly("plain");
        assertThat(state.ephemeral()).isEqualTo(EphemeralKeys.NONE);
    }

    @Test
    void noCommandSeesAKeyWhoseLeaseHasExpired() {
        stored("k", "a", acquire("a", 100));
        now += 100;
        Put anew = new Put("k", Payload.EMPTY, new Condition.IfAbsent());
        assertThat(apply(anew)).isEqualTo(new Stored(Index.of(index)));
        now += 100;
        apply(TIME);
        assertThat(keys()).containsExactly("k");
    }

    @Test
    void aRenewalKeepsTheKeys() {
        EntryId token = acquire("a", 100);
        stored("k", "a", token);
        for (int i = 0; i < 10; i++) {
            now += 90;
            apply(new Renew("a", token, OptionalLong.empty()));
        }
        assertThat(keys()).containsExactly("k");
        now += 100;
        apply(TIME);
        assertThat(keys()).isEmpty();
    }

    @Test
    void aRenewalWithAShorterTtlExpiresTheKeysSooner() {
        EntryId token = acquire("a", 1_000);
        stored("k", "a", token);
        now += 1;
        apply(TIME);
        apply(new Renew("a", token, OptionalLong.of(10)));
        now += 10;
        apply(TIME);
        assertThat(keys()).isEmpty();
    }

    @Test
    void releasingOrReacquiringALeaseRemovesItsKeys() {
        EntryId token = acquire("a", 100);
        stored("k", "a", token);
        apply(new Release("a", TOKEN));
        assertThat(keys()).containsExactly("k");
        apply(new Release("a", token));
        assertThat(keys()).isEmpty();
        stored("k", "a", acquire("a", 100));
        EntryId later = acquire("a", 100);
        assertThat(keys()).isEmpty();
        stored("k", "a", later);
    }

    @Test
    void onlyTheHolderCanAttachKeys() {
        EntryId older = acquire("a", 100);
        EntryId token = acquire("a", 100);
        assertThat(apply(put("k", "a", older))).isEqualTo(new Fenced(Optional.of(token)));
        assertThat(apply(put("k", "b", token))).isEqualTo(new Fenced(Optional.empty()));
        now += 100;
        assertThat(apply(put("k", "a", token))).isEqualTo(new Fenced(Optional.of(token)));
        assertThat(keys()).isEmpty();
    }

    @Test
    void aPlainWriteDetachesTheKey() {
        EntryId token = acquire("a", 100);
        stored("put", "a", token);
        stored("deleted", "a", token);
        apply(new Put("put", new byte[0]));
        apply(new Delete("deleted", Condition.NONE));
        apply(new Put("deleted", new byte[0]));
        now += 100;
        apply(TIME);
        assertThat(keys()).containsExactly("deleted", "put");
    }

    @Test
    void aConditionThatFailsChangesNothing() {
        EntryId token = acquire("a", 100);
        apply(new Put("plain", new byte[0]));
        Put absent = new Put("plain", Payload.EMPTY, new Condition.IfAbsent());
        assertThat(apply(new PutEphemeral(absent, "a", token)))
                .isEqualTo(new ConditionFailed(Optional.of(Index.of(2))));
        stored("k", "a", token);
        apply(new Put("k", Payload.EMPTY, new Condition.IfAbsent()));
        now += 100;
        apply(TIME);
        assertThat(keys()).containsExactly("plain");
    }

    @Test
    void aKeyMayMoveToAnotherLease() {
        stored("k", "a", acquire("a", 100));
        stored("k", "b", acquire("b", 200));
        now += 100;
        apply(TIME);
        assertThat(keys()).containsExactly("k");
        now += 100;
        apply(TIME);
        assertThat(keys()).isEmpty();
    }

    @Test
    void theKeysOfALeaseAreLimited() {
        EntryId token = acquire("a", 100);
        for (int i = 0; i < EphemeralCommand.KEYS_MAX; i++) stored("k" + i, "a", token);
        stored("k0", "a", token);
        assertThatThrownBy(() -> apply(put("more", "a", token)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("at most 10000 keys live by one lease");
        now += 100;
        apply(TIME);
        assertThat(keys()).isEmpty();
    }

    @Test
    void theNextExpiryIgnoresLeasesWithoutKeys() {
        assertThat(MACHINE.query(state, new NextExpiry()))
                .isEqualTo(new ExpiresAt(OptionalLong.empty()));
        acquire("none", 10);
        stored("k", "a", acquire("a", 200));
        stored("l", "b", acquire("b", 100));
        assertThat(MACHINE.query(state, new NextExpiry()))
                .isEqualTo(new ExpiresAt(OptionalLong.of(1_100)));
        now = 1_100;
        assertThat(apply(new NextExpiry())).isEqualTo(new ExpiresAt(OptionalLong.of(1_200)));
        assertThat(keys()).containsExactly("k");
    }

    @Test
    void aSnapshotKeepsKeysAttachedToTheirLeases() {
        stored("k", "a", acquire("a", 100));
        apply(new Put("plain", new byte[0]));
        List<byte[]> records = new ArrayList<>();
        MACHINE.snapshots().encode(state).forEachRemaining(records::add);
        assertThat(HexFormat.of().formatHex(records.get(records.size() - 1)))
                .isEqualTo("b206060a016b120161");
        Suite.State before = state;
        state = MACHINE.snapshots().decode(records.iterator());
        assertThat(state).isEqualTo(before);
        now += 100;
        apply(TIME);
        assertThat(keys()).containsExactly("plain");
    }

    @Test
    void aSnapshotWithoutTheLeaseOfAKeyIsRejected() {
        List<byte[]> records = List.of(HexFormat.of().parseHex("b206060a016b120161"));
        assertThatThrownBy(() -> MACHINE.snapshots().decode(records.iterator()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("missing");
    }

    /** These bytes are stored in logs, and must stay readable forever. */
    @Test
    void messagesMatchTheirGoldenBytes() {
        PutEphemeral put = new PutEphemeral(new Put("k", new byte[] {0, -1}), "n", TOKEN);
        assertCommand("b206150a130a070a016b120200ff12016e1a05080310ac02", put);
        assertCommand("b206021200", new NextExpiry());
        assertReply("b206050a0308e807", new ExpiresAt(OptionalLong.of(1_000)));
        assertReply("b206020a00", new ExpiresAt(OptionalLong.empty()));
    }

    private static void assertCommand(String hex, SuiteCommand command) {
        assertThat(HexFormat.of().formatHex(CODEC.encodeCommand(command))).isEqualTo(hex);
        assertThat(CODEC.decodeCommand(HexFormat.of().parseHex(hex))).isEqualTo(command);
    }

    private static void assertReply(String hex, SuiteReply reply) {
        assertThat(HexFormat.of().formatHex(CODEC.encodeReply(reply))).isEqualTo(hex);
        assertThat(CODEC.decodeReply(HexFormat.of().parseHex(hex))).isEqualTo(reply);
    }

    @ParameterizedTest
    @ValueSource(strings = {"b20600", "b206020a00", "b2060a0a0812016e1a03080310", "b206021a00"})
    void unknownOrCorruptBytesAreRejected(String hex) {
        assertThatThrownBy(() -> CODEC.decodeCommand(HexFormat.of().parseHex(hex)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
