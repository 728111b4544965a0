package io.ringfence.clocks;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupNode;
import io.ringfence.TestMember;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The time that queries get in a group without writes. */
class QueryTimeTest {
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    record Times(long millis, long steadyMillis) {
        static Times of(Context context) {
            return new Times(context.timeMillis(), context.steadyMillis());
        }
    }

    static class Clock implements StateMachine<Integer, String, Times> {
        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Applied<Integer, Times> apply(Integer state, Context context, String command) {
            return new Applied<>(state, Times.of(context));
        }

        @Override
        public Codec<String, Times> codec() {
            return JsonCodec.of(String.class, Times.class);
        }

        @Override
        public SnapshotCodec<Integer> snapshots() {
            return JsonCodec.snapshots(Integer.class);
        }
    }

    /** Has no context to pass on. */
    static final class DelegatingClock extends Clock {
        @Override
        public Times query(Integer state, String query) {
            return new Clock().query(state, query);
        }
    }

    static final class DecidingClock implements EventSourced<Integer, String, String, Times> {
        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<String, Times> decide(Integer state, Context context, String command) {
            return Decision.reply(Times.of(context));
        }

        @Override
        public Integer apply(Integer state, String event) {
            return state;
        }
    }

    private static GroupNode<String, Times> start(
            String replica, Group<?, String, Times> group, String settings) {
        return new GroupNode<>(replica, Disk.empty(), group, settings);
    }

    private static Times read(GroupNode<String, Times> node, Consistency level) {
        return done(node.group().query("", level, TIMEOUT));
    }

    private static void awaitLaterThan(
            Times earlier, GroupNode<String, Times> node, Consistency level) {
        node.await(
                () -> {
                    Times now = read(node, level);
                    assertThat(now.millis()).isGreaterThan(earlier.millis() + 100);
                    assertThat(now.steadyMillis()).isGreaterThan(earlier.steadyMillis() + 100);
                });
    }

    private static void assertAdvances(Group<?, String, Times> group) {
        try (var node = start("r1", group.withVoters("r1"), "")) {
            Times written = node.join(node).write("");
            EntryId last = node.status().last();

            for (Consistency level :
                    List.of(
                            Consistency.LOCAL,
                            Consistency.atLeast(last),
                            Consistency.LEASE,
                            Consistency.LINEARIZABLE)) {
                awaitLaterThan(written, node, level);
            }

            assertThat(node.status().last()).as("reads write nothing").isEqualTo(last);
            Times read = node.query("");
            assertThat(node.write("").millis()).isGreaterThanOrEqualTo(read.millis());
        }
    }

    @Test
    void aStateMachineGetsTheCurrentTimeAtEveryLevel() {
        assertAdvances(Group.of(GroupNode.GROUP, new DelegatingClock()));
    }

    @Test
    void anEventSourcedStateMachineGetsTheCurrentTimeAtEveryLevel() {
        assertAdvances(Group.of(GroupNode.GROUP, new DecidingClock()));
    }

    @Test
    @Tag("ci")
    void aFollowerWithAWrongClockKeepsTheReplicatedTimeAlsoWithoutALeader() {
        var group = Group.of(GroupNode.GROUP, new Clock()).withVoters("r1", "r2", "r3");
        try (var r1 = start("r1", group, "");
                var r2 = start("r2", group, "");
                var r3 = start("r3", group, "clock-offset = 30 d")) {
            List.of(r1, r2, r3).forEach(node -> node.join(r1));
            r1.write("");
            r1.takeOver();
            Times written = r3.write("");
            r3.await(
                    () ->
                            assertThat(read(r3, Consistency.LOCAL).millis())
                                    .isCloseTo(written.millis(), within(HOUR_MILLIS)));

            TestMember.closeAll(List.of(r1, r2));

            awaitLaterThan(read(r3, Consistency.LOCAL), r3, Consistency.LOCAL);
            assertThat(read(r3, Consistency.LOCAL).millis())
                    .isCloseTo(written.millis(), within(HOUR_MILLIS));
        }
    }
}
