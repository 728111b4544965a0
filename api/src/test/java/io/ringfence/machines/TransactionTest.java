package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Applied;
import io.ringfence.api.Context;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply.Changed;
import io.ringfence.machines.RegistryReply.ChangedTogether;
import io.ringfence.machines.RegistryReply.Deleted;
import io.ringfence.machines.RegistryReply.NotFound;
import io.ringfence.machines.RegistryReply.Stored;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.machines.Transaction.Check;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TransactionTest {
    private static final StateMachine<Suite.State, SuiteCommand, SuiteReply> MACHINE =
            Suite.machine();
    private static final Payload ONE = Payload.utf8("1");
    private static final EntryId TOKEN = EntryId.of(1, 3);

    private Suite.State state = MACHINE.empty();
    private long index;

    TransactionTest() {
        apply(new Put("a", new byte[] {'1'}));
        apply(new Put("b", new byte[] {'2'}));
        apply(new Acquire("lease", "me", 1_000));
    }

    private SuiteReply apply(SuiteCommand command) {
        Applied<Suite.State, SuiteReply> applied = MACHINE.apply(state, next(), command);
        state = applied.state();
        return applied.reply();
    }

    private Context next() {
        return new Context(EntryId.of(1, ++index), 5, 1, 5, Map.of());
    }

    /** The form that a leader appends once all replicas support transactions. */
    private static SuiteCommand known(Transaction transaction) {
        byte[] bytes = Suite.codec().encodeCommand(transaction);
        return Suite.codec()
                .decodeCommand(new SuiteCodec().marked(Payload.wrap(bytes)).toByteArray());
    }

    static List<Check> thatHold() {
        return List.of(
                new Check.Version("a", Index.of(1)),
                new Check.Value("a", ONE),
                new Check.Absent("c"),
                new Check.Held("lease", TOKEN));
    }

    static List<Check> thatDoNotHold() {
        return List.of(
                new Check.Version("a", Index.of(2)),
                new Check.Version("c", Index.of(1)),
                new Check.Value("a", Payload.utf8("2")),
                new Check.Value("c", Payload.EMPTY),
                new Check.Absent("a"),
                new Check.Held("lease", EntryId.of(1, 2)),
                new Check.Held("none", TOKEN));
    }

    @Test
    void ifAllChecksHoldAllOperationsRunInOneEntry() {
        Transaction transaction =
                Transaction.when(thatHold().toArray(Check[]::new))
                        .then(
                                new Put("c", new byte[] {'3'}),
                                new Delete("b", Condition.NONE),
                                new Get("c"),
                                new Delete("d", Condition.NONE))
                        .otherwise(new Delete("a", Condition.NONE));
        Index version = Index.of(4);
        assertThat(apply(known(transaction)))
                .isEqualTo(
                        new TransactionReply(
                                true,
                                List.of(
                                        new Stored(version),
                                        new Deleted(Index.of(2)),
                                        new Value(version, Payload.utf8("3")),
                                        new NotFound())));
        assertThat(state.keys()).containsOnlyKeys("a", "c");
    }

    @ParameterizedTest
    @MethodSource("thatDoNotHold")
    void ifACheckFailsTheOtherwiseBranchRuns(Check check) {
        Transaction transaction =
                Transaction.when(new Check.Absent("c"), check)
                        .then(new Put("a", new byte[] {'9'}))
                        .otherwise(new Get("a"));
        Value a = new Value(Index.of(1), ONE);
        assertThat(apply(known(transaction))).isEqualTo(new TransactionReply(false, List.of(a)));
        assertThat(state.keys().get("a")).isEqualTo(a);
    }

    @Test
    void watchesReceiveATransactionAsOneChange() {
        Suite.State before = state;
        Context context = next();
        SuiteCommand command =
                known(
                        Transaction.when()
                                .then(
                                        new Put("c", new byte[] {'1'}),
                                        new Get("a"),
                                        new Delete("b", Condition.NONE),
                                        new Delete("d", Condition.NONE)));
        Applied<Suite.State, SuiteReply> applied = MACHINE.apply(before, context, command);
        Changed put = new Changed("c", Optional.of(new Value(Index.of(4), ONE)));
        Changed gone = new Changed("b", Optional.empty());
        assertThat(MACHINE.change(before, context, command, applied))
                .contains(new ChangedTogether(List.of(put, gone)));
    }

    @Test
    void aPutInATransactionDetachesTheKeyFromItsLease() {
        apply(new PutEphemeral(new Put("mine", new byte[] {'1'}), "lease", TOKEN));
        assertThat(state.ephemeral().all()).containsOnlyKeys("mine");
        apply(known(Transaction.when().then(new Put("mine", new byte[] {'2'}))));
        assertThat(state.ephemeral().all()).isEmpty();
    }

    @Test
    void aMixedVersionGroupRejectsTransactionsLikeOlderVersions() {
        Transaction transaction = Transaction.when().then(new Put("c", new byte[] {'3'}));
        Suite.State before = state;
        assertThatThrownBy(() -> apply(transaction))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("a command of a machine that this version does not know");
        assertThat(state).isEqualTo(before);
        apply(known(transaction));
        assertThat(apply(transaction)).isInstanceOf(TransactionReply.class);
        Suite.State again = MACHINE.snapshots().decode(MACHINE.snapshots().encode(state));
        assertThat(again).isEqualTo(state);
        assertThat(again.transacts()).isTrue();
    }

    /** These bytes are stored in logs, and must stay readable forever. */
    @Test
    void aTransactionMatchesItsGoldenBytes() {
        Transaction transaction =
                Transaction.when(new Check.Version("a", Index.of(1)), new Check.Held("n", TOKEN))
                        .then(new Put("a", new byte[] {'2'}))
                        .otherwise(new Get("a"));
        byte[] bytes = Suite.codec().encodeCommand(transaction);
        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo(
                        "c206270a070a050a016110010a0b22090a016e12040801100312080a060a0161120132"
                                + "1a051a030a0161");
        assertThat(Suite.codec().decodeCommand(bytes)).isEqualTo(transaction);
        Payload put = Payload.wrap(Suite.codec().encodeCommand(new Put("a", bytes)));
        assertThat(SuiteCodec.isTransaction(put)).isFalse();
        assertThat(SuiteCodec.isTransaction(Payload.wrap(bytes))).isTrue();
    }

    @Test
    void anInvalidTransactionIsRejected() {
        Put put = new Put("a", new byte[] {'1'});
        assertRefused(() -> Transaction.when().then(), "at least one operation");
        assertRefused(
                () -> Transaction.when().then(put, new Delete("a", Condition.NONE)),
                "changes each key once, but 'a' twice");
        assertRefused(
                () -> Transaction.when().then(new Delete("a", new Condition.IfAbsent())),
                "whose conditions are its own");
        RegistryCommand[] many =
                Collections.nCopies(Transaction.SIZE_MAX + 1, new Get("a"))
                        .toArray(RegistryCommand[]::new);
        assertRefused(() -> Transaction.when().then(many), "at most 128");
        assertRefused(() -> new Check.Absent(""), "a key has 1 to 512 bytes");
        assertRefused(() -> new Check.Held("n", EntryId.ZERO), "no lease has the token 0/0");
    }

    private static void assertRefused(Runnable making, String sentence) {
        assertThatThrownBy(making::run)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(sentence);
    }
}
