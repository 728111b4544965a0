package io.ringfence.protocol;

import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.entries;
import static io.ringfence.protocol.Replicas.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.leader.LeaderFixture;
import io.ringfence.protocol.internal.leader.LeaderLines;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.LogLines;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.MessageLines;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Action;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaLines;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Every message, event and action has its own one-line description, checked with a sample. */
class DescribeTest {
    private static <T> void assertEachHasALine(
            Class<T> sealed, List<T> samples, Function<T, String> describe) {
        List<Class<?>> sampled = samples.stream().<Class<?>>map(Object::getClass).toList();
        assertThat(sampled)
                .as("samples of " + sealed.getSimpleName())
                .containsExactlyInAnyOrderElementsOf(Samples.kindsOf(sealed));
        List<String> lines = new ArrayList<>();
        for (T sample : samples) {
            String line = describe.apply(sample);
            assertThat(line).as("the line of " + sample).isNotBlank().doesNotContain("\n");
            lines.add(line);
        }
        assertThat(lines).doesNotHaveDuplicates();
    }

    private static <T> void assertEachIsNamed(List<T> samples, Function<T, String> describe) {
        for (T sample : samples) {
            assertThat(describe.apply(sample)).startsWith(sample.getClass().getSimpleName());
        }
    }

    @Test
    void everyMessageHasALineThatNamesIt() {
        assertEachHasALine(Message.class, Samples.messages(), MessageLines::message);
        assertEachIsNamed(Samples.messages(), MessageLines::message);
    }

    @Test
    void everyEventHasALineThatNamesIt() {
        assertEachHasALine(Event.class, Samples.events(), ReplicaLines::event);
        assertEachIsNamed(Samples.events(), ReplicaLines::event);
    }

    @Test
    void everyActionOfAReplicaHasALine() {
        assertEachHasALine(Action.class, Samples.actions(), ReplicaLines::action);
    }

    @Test
    void everyActionOfALeaderHasALine() {
        assertEachHasALine(LeaderAction.class, Samples.leaderActions(), LeaderLines::action);
    }

    @Test
    void everyRejectionHasALineThatNamesIt() {
        assertEachHasALine(Rejection.class, Samples.rejections(), Describe::rejection);
        assertEachIsNamed(Samples.rejections(), Describe::rejection);
    }

    @Test
    void everyServingStateHasALineThatNamesIt() {
        assertEachHasALine(ServingState.class, Samples.servingStates(), Describe::serving);
        assertEachIsNamed(Samples.servingStates(), Describe::serving);
    }

    @Test
    void everyContentHasALine() {
        assertEachHasALine(
                Content.class,
                Samples.contents(),
                content -> LogLines.entry(Entry.of(id("1/1"), 0, content)));
    }

    @Test
    void theLineOfAnAppendShowsAllItsFields() {
        Message append =
                new Message.Append(
                        Term.of(5),
                        L1,
                        new StreamId(2),
                        id("1/2"),
                        entries("5/3"),
                        Index.of(2),
                        new Round(9),
                        false,
                        0);
        assertThat(MessageLines.message(append))
                .isEqualTo("Append term=5 stream=2 after=1/2 commit=2 round=9 entries=[5/3 5/3]");
    }

    @Test
    void theLineOfAResponseNamesItsRecipient() {
        Action reply =
                new Action.Reply(
                        new Response.Fenced(
                                Replicas.asVoter(R2), Term.of(5), L1, Boundary.APPLY, Term.of(4)));
        assertThat(ReplicaLines.action(reply))
                .isEqualTo("send L1: Fenced boundary=apply term=5 stale=4");
    }

    @Test
    void manyEntriesAreShortened() {
        Event eight = appended(entries("1/1 1/2 1/3 1/4 1/5 1/6 1/7 1/8"));
        Event nine = appended(entries("1/1 1/2 1/3 1/4 1/5 1/6 1/7 1/8 1/9"));
        assertThat(ReplicaLines.event(eight)).endsWith("1/7 1/7 1/8 1/8]");
        assertThat(ReplicaLines.event(nine))
                .endsWith("entries=[1/1 version:1:format:5 .. 1/9 1/9]");
    }

    private static Event appended(List<Entry> entries) {
        return new Event.EntriesAppended(EntryId.ZERO, entries, Index.ZERO);
    }

    @Test
    void aLongOrBinaryCommandIsNotPrinted() {
        assertThat(command(Payload.utf8("x"))).isEqualTo("1/1 x");
        assertThat(command(Payload.utf8("0123456789abcdef"))).isEqualTo("1/1 0123456789abcdef");
        assertThat(command(Payload.utf8("0123456789abcdefg"))).isEqualTo("1/1 (17 bytes)");
        assertThat(command(Payload.utf8("a b"))).isEqualTo("1/1 (3 bytes)");
        assertThat(command(Payload.wrap(new byte[] {7}))).isEqualTo("1/1 (1 bytes)");
        assertThat(command(Payload.EMPTY)).isEqualTo("1/1 (0 bytes)");
    }

    private static String command(Payload payload) {
        return LogLines.entry(Entry.of(id("1/1"), 0, new Content.Command(payload)));
    }

    @Test
    void theLineOfAReplicaShowsItsStateAndCommitIndex() {
        ReplicaState voter = Replicas.voter(R2, 7, Optional.of(L1), "1/1 1/2", 1);
        assertThat(ReplicaLines.replica(voter, VolatileState.NONE))
                .isEqualTo("r2 term=7 vote=L1 last=1/2 commit=1");
        VolatileState knowing = VolatileState.NONE.leaderContact(Index.of(2));
        assertThat(ReplicaLines.replica(voter, knowing)).endsWith("commit=2");
        assertThat(ReplicaLines.replica(Replicas.recovering(R2, 7), VolatileState.NONE))
                .isEqualTo("r2 term=7 vote=- last=0/0 commit=0 recovering");
        assertThat(ReplicaLines.replica(Replicas.unfounded(R2), VolatileState.NONE))
                .isEqualTo("r2 term=0 vote=none last=0/0 commit=0 unfounded");
    }

    @Test
    void theLineOfALeaderShowsItsPhaseAndItsLogOnceItHasOne() {
        LeaderState probing = LeaderFixture.probing().state();
        assertThat(LeaderLines.leader(probing)).isEqualTo(probing.id() + " phase=probing term=0");
        LeaderState serving = LeaderFixture.serving("1/1").state();
        assertThat(LeaderLines.leader(serving))
                .isEqualTo(serving.id() + " phase=serving term=5 last=5/2 commit=2");
    }

    @Test
    void linesAreTheSameWhateverTheLocale() {
        Locale before = Locale.getDefault();
        Message refused = Samples.answers(Term.of(5), L1).get(4);
        String line = MessageLines.message(refused);
        String recovering = ReplicaLines.replica(Replicas.recovering(R2, 7), VolatileState.NONE);
        try {
            Locale.setDefault(Locale.forLanguageTag("tr"));
            assertThat(MessageLines.message(refused)).isEqualTo(line);
            assertThat(ReplicaLines.replica(Replicas.recovering(R2, 7), VolatileState.NONE))
                    .isEqualTo(recovering)
                    .endsWith(" recovering");
        } finally {
            Locale.setDefault(before);
        }
    }
}
