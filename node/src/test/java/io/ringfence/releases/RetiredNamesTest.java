package io.ringfence.releases;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.ringfence.CapturedLog;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupNode;
import io.ringfence.TestMember;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.internal.replica.context.ExceptionText;
import io.ringfence.internal.replica.context.GroupTypes;
import io.ringfence.internal.replica.context.TypeProblems;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a plain group checks at its start beyond its shape. */
class RetiredNamesTest {
    record Noted(long number, String text) {}

    record Counted(long number) {}

    @JsonSerialize(using = ToStringSerializer.class)
    record Money(long cents) {}

    /** Publishes positive numbers to an outbox that has no handler. */
    static final class Noting implements EventSourced<Long, Long, Noted, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Noted, Long> decide(Long state, Context context, Long command) {
            Noted event = new Noted(command, "text");
            if (command < 0) return Decision.persist(event, command);
            return Decision.publish("notes").persist(event, command);
        }

        @Override
        public Long apply(Long state, Noted event) {
            return event.number();
        }
    }

    static final class Counting implements EventSourced<Long, Long, Counted, Money> {
        @Override
        public Set<String> retired() {
            return Set.of("Noted.text", "replies");
        }

        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Counted, Money> decide(Long state, Context context, Long command) {
            return Decision.reply(new Money(state));
        }

        @Override
        public Long apply(Long state, Counted event) {
            return event.number();
        }
    }

    private static <E, R> GroupNode<Long, R> start(
            Disk disk, EventSourced<Long, Long, E, R> release) {
        return new GroupNode<>("r1", disk, Group.of(GroupNode.GROUP, release).withVoters("r1"), "");
    }

    @Test
    void anEventThatWaitsInASnapshotPreventsRetiringItsField() {
        Disk disk = Disk.empty();
        try (var node = start(disk, new Noting())) {
            node.join(node).write(1L);
            var at = TestMember.done(node.group().snapshot(TestMember.TIMEOUT));
            node.await(() -> assertThat(node.status().snapshot()).isEqualTo(at));
        }

        try (var node = start(disk, new Counting())) {
            assertThat(node.system().getWhenTerminated()).succeedsWithin(TestMember.TIMEOUT);
            String why = CoordinatedShutdown.get(node.system()).getShutdownReason().toString();
            assertThat(why).contains("retired()", "1 of the events that wait in the outbox notes");
            assertThat(ExceptionText.withoutMessages(why))
                    .contains("in the outbox notes of counter. Go back");
        }
    }

    @Test
    void theRefusalOfAnEntryCanBeShownWithoutTheMessageOfTheCodec() {
        Disk disk = Disk.empty();
        try (var node = start(disk, new Noting())) {
            node.join(node).write(-1L);
            // This write stores that the first one is committed.
            node.write(-2L);
        }

        try (var node = start(disk, new Counting())) {
            node.awaitEnd();
            String why = CoordinatedShutdown.get(node.system()).getShutdownReason().toString();
            assertThat(why).contains("is in the log, and it cannot be decoded (");
            assertThat(ExceptionText.withoutMessages(why))
                    .contains("it cannot be decoded. If a name in retired()");
        }
    }

    @Test
    void anUndecodableMessageWaitsOnlyWhileAnotherNodeHasTheRetiredName() {
        TypeShape earlier =
                GroupTypes.of(new EventSourcedMachine<>(new Noting()), false)
                        .program(false)
                        .shape();
        assertThat(waits(List.of(earlier))).get().asString().contains("retired()", "malformed");
        assertThat(ExceptionText.withoutMessages(waits(List.of(earlier)).orElseThrow()))
                .contains("retired()")
                .doesNotContain("malformed");
        assertThat(waits(List.of())).isEmpty();
    }

    private static Optional<String> waits(List<TypeShape> others) {
        return GroupTypes.of(new EventSourcedMachine<>(new Counting()), false)
                .limits(new TypeReaders(others, "", List.of()))
                .ofUndecodable(new IllegalArgumentException("malformed"));
    }

    @Test
    void aClassWithoutAShapeIsLogged() {
        try (CapturedLog log = new CapturedLog(TypeProblems.class.getName(), Level.WARN)) {
            TypeProblems.log(Group.of("priced", new Counting()));
            assertThat(log.text()).contains("priced has types without a shape: the class Money");
        }
    }
}
