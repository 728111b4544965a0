package io.ringfence.internal.replica.core;

import static io.ringfence.internal.legacy.OldFormats.FIRST;
import static io.ringfence.internal.replica.core.MachineDriver.failure;
import static io.ringfence.internal.replica.core.MachineDriver.replicated;
import static io.ringfence.protocol.internal.format.Feature.HIGHEST_FORMAT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import akka.actor.testkit.typed.javadsl.TestInbox;
import ch.qos.logback.classic.Level;
import io.ringfence.CapturedLog;
import io.ringfence.Counter;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.session.Remembered;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every call into a state machine, with everything that it can throw, and with null results. */
@Isolated("has a very deep stack, for which each garbage collection stops the JVM for a long time")
class MachineFailuresTest {
    private static final String HUGE = "🍵".repeat(1_100_000);

    private final Faults faults = new Faults();
    private final MachineDriver<Long, String, Long> commands =
            new MachineDriver<>(faults.commands(), HIGHEST_FORMAT);
    private final MachineDriver<Long, String, Long> events =
            new MachineDriver<>(faults.events(), HIGHEST_FORMAT);

    private static Stream<Named<Throwable>> named(Stream<Throwable> thrown) {
        return thrown.map(each -> Named.of(each.getClass().getSimpleName(), each));
    }

    static Stream<Named<Throwable>> all() {
        return named(Faults.all());
    }

    static Stream<Named<Throwable>> deterministic() {
        return named(Faults.deterministic());
    }

    static Stream<Named<Throwable>> ofOneJvm() {
        return named(Faults.ofOneJvm());
    }

    /** The outcome of a command while the leader's call of that method has the fault. */
    private Outcome<Payload> decidedWith(MachineDriver<Long, String, Long> group, Runnable fault) {
        fault.run();
        Entry entry = group.decide(group.command("5"));
        faults.clear();
        assertThat(((Content.Decided) entry.content()).events()).isEmpty();
        return group.apply(replicated(entry));
    }

    @ParameterizedTest
    @MethodSource("all")
    void anythingThrownOnTheLeaderRejectsTheCommand(Throwable thrown) {
        for (String method :
                List.of("decodeCommand", "decide", "encode", "decode", "apply", "encodeReply")) {
            failure(decidedWith(events, () -> faults.throwIn(method, thrown)));
        }
        failure(decidedWith(commands, () -> faults.throwIn("decodeCommand", thrown)));
        assertThat(events.state()).isZero();
        assertThat(events.submit("5")).isInstanceOf(Outcome.Done.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"decide", "reply", "apply", "encode", "decode", "encodeReply"})
    void aNullResultOnTheLeaderRejectsTheCommand(String method) {
        assertThat(failure(decidedWith(events, () -> faults.returnNullFrom(method))))
                .contains(method, "null");
        assertThat(events.state()).isZero();
    }

    @ParameterizedTest
    @MethodSource("deterministic")
    void aDeterministicFailureOfApplyRejectsTheCommand(Throwable thrown) {
        faults.throwIn("apply", thrown);
        failure(commands.submit("5"));
        failure(commands.apply(commands.inSession(1, "5")));
        assertThat(commands.remembered(1)).isInstanceOf(Remembered.Failed.class);
        assertThat(commands.state()).isZero();
    }

    @Test
    void aCheckedExceptionIsLikeAnyOther() {
        faults.throwIn("apply", new IOException("sold out"));
        assertThat(failure(commands.submit("5"))).isEqualTo("sold out");
        assertThat(failure(events.submit("5"))).isEqualTo("sold out");
    }

    @ParameterizedTest
    @ValueSource(strings = {"apply", "state"})
    void applyWithoutAStateRejectsTheCommand(String method) {
        faults.returnNullFrom(method);
        assertThat(failure(commands.submit("5"))).contains("apply returned", "null");
        assertThat(commands.state()).isZero();
    }

    /** The message of the halt. Nothing of the entry may be applied. */
    private static String halt(MachineDriver<Long, String, Long> group, Entry entry) {
        Digest before = group.machine().chain();
        Throwable halt = catchThrowable(() -> group.machine().apply(entry));
        assertThat(halt).isInstanceOf(CannotApply.class);
        assertThat(group.state()).isZero();
        assertThat(group.machine().chain()).isEqualTo(before);
        assertThat(group.machine().content().sessions().all().get(0).answers()).isEmpty();
        return halt.getMessage();
    }

    @ParameterizedTest
    @MethodSource("ofOneJvm")
    void aJvmSpecificErrorHaltsTheReplica(Throwable thrown) {
        Entry decided = replicated(events.decide(events.inSession(1, "5")));
        for (String method : List.of("decodeCommand", "apply", "encodeReply", "decode")) {
            faults.throwIn(method, thrown);
            String why =
                    method.equals("decode")
                            ? halt(events, decided)
                            : halt(commands, commands.inSession(1, "5"));
            assertThat(why).contains(thrown.getClass().getName()).doesNotContain("later release");
            faults.clear();
        }
        faults.throwIn("apply", thrown);
        assertThat(halt(events, decided)).contains(thrown.getClass().getName());
    }

    @Test
    void aHaltSaysWhatToDo() {
        faults.throwIn("apply", new StackOverflowError());
        assertThat(halt(commands, commands.command("5"))).contains("-Xss");
        faults.throwIn("apply", new OutOfMemoryError());
        assertThat(halt(commands, commands.command("5"))).contains("-Xmx");
        faults.throwIn("apply", new NoSuchMethodError());
        assertThat(halt(commands, commands.command("5"))).contains("class path");
    }

    private static <T> T withStack(long bytes, Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(null, task, "replica", bytes).start();
        return task.get();
    }

    private static long depth(long levels) {
        return levels == 0 ? 0 : 1 + depth(levels - 1);
    }

    @Test
    void aLargerStackAppliesTheEntryAtWhichASmallerOneHalts() throws Exception {
        Counter deep = new Counter(false, UnaryOperator.identity(), MachineFailuresTest::depth);
        MachineDriver<Long, String, Long> group = new MachineDriver<>(deep, HIGHEST_FORMAT);
        Entry entry = group.inSession(1, "500000");
        assertThat(withStack(1L << 20, () -> halt(group, entry))).contains("StackOverflowError");
        assertThat(withStack(256L << 20, () -> group.apply(entry)))
                .isEqualTo(new Outcome.Done<>(Payload.utf8("500000"), entry.id()));
    }

    @ParameterizedTest
    @MethodSource("deterministic")
    void anEventThatTheLeaderAppliedAndThisReplicaCannotHaltsIt(Throwable thrown) {
        Entry decided = replicated(events.decide(events.command("5")));
        faults.throwIn("apply", thrown);
        assertThat(halt(events, decided)).contains("needs a later release", "or apply");
        faults.throwIn("decode", thrown);
        assertThat(halt(events, decided)).contains("needs a later release", "or the codec");
    }

    @Test
    void aReplicaHaltsAtADataFormatThatItDoesNotKnow() {
        assertThat(halt(commands, commands.next(new Content.VersionRaised(1, HIGHEST_FORMAT + 1))))
                .contains("data format " + (HIGHEST_FORMAT + 1), "later release of Ringfence");
    }

    @ParameterizedTest
    @MethodSource("all")
    void aReplyThatCannotBeEncodedLeavesTheCommandApplied(Throwable thrown) {
        faults.throwIn("encodeReply", thrown);
        assertThat(commands.submit("5")).isInstanceOf(Outcome.Unknown.class);
        assertThat(commands.state()).isEqualTo(5);
    }

    @ParameterizedTest
    @MethodSource("all")
    void aQueryThatThrowsIsRejected(Throwable thrown) {
        for (String method : List.of("decodeCommand", "query", "encodeReply")) {
            faults.throwIn(method, thrown);
            failure(commands.machine().queries().query(Payload.utf8("get"), ReadTime.ZERO));
            failure(events.machine().queries().query(Payload.utf8("get"), ReadTime.ZERO));
            faults.clear();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"query", "encodeReply"})
    void aQueryWithoutAnAnswerIsRejected(String method) {
        faults.returnNullFrom(method);
        assertThat(failure(commands.machine().queries().query(Payload.utf8("get"), ReadTime.ZERO)))
                .contains(method + " returned null");
    }

    @ParameterizedTest
    @MethodSource("all")
    void aFailureOfChangeEndsOnlyTheWatches(Throwable thrown) {
        faults.throwIn("change", thrown);
        for (MachineDriver<Long, String, Long> group : List.of(commands, events)) {
            assertThat(group.submit("5")).isInstanceOf(Outcome.Done.class);
            assertThat(group.state()).isEqualTo(5);

            Index after = group.machine().applied().index().next();
            assertThat(group.machine().changes().read(Index.of(1)).first()).isEqualTo(after);
        }
    }

    /** The outcome of a query that needs a reservation, which a command then makes. */
    private Outcome<Payload> reserved() {
        TestInbox<LeaderMessage> leader = TestInbox.create();
        TestInbox<LeaderMessage.QueryAnswered> answers = TestInbox.create();
        LeaderReservations<Long, String, Long> reservations =
                new LeaderReservations<>(Duration.ZERO, TestInbox.<RouterMessage>create().getRef());
        reservations.startEpoch(new ReplicaMessage.ReportResults(Term.of(1), leader.getRef()));
        ReplicaMessage.RunQuery query =
                new ReplicaMessage.RunQuery(
                        1, Index.ZERO, Payload.EMPTY, new ReadTime(1, 1), true, answers.getRef());
        Optional<Outcome<Payload>> atOnce = reservations.answer(query, commands.machine());
        if (atOnce.isPresent()) return atOnce.get();
        RouterMessage.Settled settled = new RouterMessage.Settled(1, commands.submit("1"));
        assertThat(reservations.onReserved(settled, commands.machine())).isEmpty();
        return answers.receiveMessage().outcome();
    }

    @ParameterizedTest
    @MethodSource("all")
    void aReservationThatThrowsRejectsTheQuery(Throwable thrown) {
        for (String method :
                List.of("reservation", "use", "encodeCommand", "decodeReply", "plus")) {
            faults.throwIn(method, thrown);
            failure(reserved());
            faults.clear();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"reservation", "use", "encodeCommand", "plus"})
    void aNullResultOfAReservationRejectsTheQuery(String method) {
        faults.returnNullFrom(method);
        assertThat(failure(reserved())).contains("NullPointerException");
    }

    @Test
    void aLongMessageIsCutBetweenCharacters() {
        for (String message : List.of(HUGE, "x" + HUGE)) {
            Throwable thrown = new IllegalStateException(message);
            faults.throwIn("query", thrown);
            faults.throwIn("apply", thrown);
            Entry refused = events.decide(events.command("5"));
            assertThat(refused.sizeBytes()).isLessThan(4_000);
            List<String> texts =
                    List.of(
                            failure(events.apply(refused)),
                            failure(commands.submit("5")),
                            failure(
                                    commands.machine()
                                            .queries()
                                            .query(Payload.EMPTY, ReadTime.ZERO)),
                            failure(decidedWith(events, () -> faults.throwIn("decode", thrown))));
            for (String text : texts) {
                assertThat(text).hasSizeLessThanOrEqualTo(1_000).contains("🍵... (");
            }
        }
    }

    @Test
    void aSessionRemembersALongMessageAsARejection() {
        faults.throwIn("apply", new IllegalStateException(HUGE));
        String first = failure(commands.apply(commands.inSession(1, "5")));
        assertThat(failure(commands.apply(commands.inSession(1, "5")))).isEqualTo(first);
        assertThat(commands.remembered(1)).isEqualTo(new Remembered.Failed(first));
    }

    @Test
    void aSessionRemembersNoTextThatDependsOnTheJvm() {
        faults.throwIn("apply", new StringIndexOutOfBoundsException("begin 0, end 4, length 3"));
        commands.apply(commands.inSession(1, "5"));
        assertThat(commands.remembered(1))
                .isEqualTo(
                        new Remembered.Failed(
                                "state machine error: java.lang.StringIndexOutOfBoundsException"));
        faults.clear();
        faults.throwIn("encodeReply", new IllegalArgumentException("[b, a] is read as [a, b]"));
        assertThat(commands.apply(commands.inSession(2, "5")).toString()).contains("[b, a]");
        assertThat(commands.remembered(2).toString()).contains("Lost").doesNotContain("[b, a]");
    }

    /** The expected values are those of the first release, with which replicas compare digests. */
    @Test
    void inTheFirstFormatSessionsRememberWhatTheFirstReleaseDoes() {
        MachineDriver<Long, String, Long> first = new MachineDriver<>(faults.commands(), FIRST);
        List<Runnable> cases =
                List.of(
                        () -> faults.throwIn("apply", new IllegalStateException("x".repeat(2_000))),
                        () -> faults.throwIn("apply", new IllegalStateException(HUGE)),
                        () -> faults.throwIn("apply", new NullPointerException("x is null")),
                        () -> faults.throwIn("apply", new IndexOutOfBoundsException("Index 3")),
                        () -> faults.throwIn("apply", new UnsupportedOperationException()),
                        () -> faults.returnNullFrom("apply"),
                        () -> faults.throwIn("encodeReply", new IllegalArgumentException("no")),
                        () -> faults.returnNullFrom("encodeReply"),
                        () -> faults.returnNullFrom("state"));
        for (int i = 0; i < cases.size(); i++) {
            cases.get(i).run();
            first.apply(first.inSession(i + 1, "5"));
            faults.clear();
        }
        String noBytes = "applied, but its reply has no bytes: ";
        assertThat(Stream.iterate(1, n -> n + 1).limit(cases.size()).map(first::remembered))
                .containsExactly(
                        new Remembered.Failed("x".repeat(2_000)),
                        new Remembered.Lost("applied, but its reply is too large to be remembered"),
                        new Remembered.Failed("java.lang.NullPointerException"),
                        new Remembered.Failed("Index 3"),
                        new Remembered.Failed("java.lang.UnsupportedOperationException"),
                        new Remembered.Failed("java.lang.NullPointerException"),
                        new Remembered.Lost(noBytes + "no"),
                        new Remembered.Lost(noBytes + "java.lang.NullPointerException"),
                        new Remembered.Kept(first.machine().applied(), Payload.utf8("15")));
        assertThat(first.state()).isNull();
    }

    @Test
    void aCommandInTheLogOfAnEventSourcedMachineIsAppliedAsBefore() {
        faults.returnNullFrom("reply");
        faults.throwIn("decode", new IllegalArgumentException("events are not read back here"));
        assertThat(events.apply(events.command("5"))).isInstanceOf(Outcome.Done.class);
        assertThat(events.state()).isEqualTo(5);
    }

    @Test
    void aProgrammingErrorIsRecognizableAndItsStackIsLoggedOnce() {
        Thread test = Thread.currentThread();
        CapturedLog log =
                new CapturedLog(
                        "io.ringfence.internal.replica.context.MachineErrors",
                        Level.ERROR,
                        () -> Thread.currentThread().equals(test));
        try (log) {
            faults.throwIn("decide", new IllegalStateException("sold out"));
            assertThat(events.submit("5"))
                    .isEqualTo(new Outcome.Rejected<>(new Rejection.Failed("sold out")));
            faults.throwIn("decide", new NullPointerException("price is null" + HUGE));
            for (int i = 0; i < 3; i++) {
                assertThat(failure(events.submit("5")))
                        .startsWith("state machine error: java.lang.NullPointerException: price");
            }
        }
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("NullPointerException: price is null", "at " + getClass().getName())
                .hasSizeLessThan(50_000);
    }
}
