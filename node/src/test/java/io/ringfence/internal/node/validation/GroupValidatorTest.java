package io.ringfence.internal.node.validation;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.internal.replica.config.Rosters;
import io.ringfence.protocol.ReplicaId;
import org.junit.jupiter.api.Test;

class GroupValidatorTest {
    private static final Config JOURNAL =
            ConfigFactory.parseString("ringfence.journals.sum.r1.class = any");

    private record Sum(Codec<Long, Long> codec, SnapshotCodec<Long> snapshots)
            implements StateMachine<Long, Long, Long> {
        Sum() {
            this(JsonCodec.of(Long.class, Long.class), JsonCodec.snapshots(Long.class));
        }

        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Applied<Long, Long> apply(Long state, Context context, Long added) {
            return new Applied<>(state + added, state + added);
        }
    }

    private static void check(Sum machine, String voter, Config config) {
        Group<Long, Long, Long> group = Group.of("sum", machine).withVoters(voter);
        GroupValidator.check(group, Rosters.ofVoters(group), ReplicaId.of("r1"), config);
    }

    private static void assertRefused(Sum machine, String voter, Config config, String line) {
        assertThatThrownBy(() -> check(machine, voter, config))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(line);
    }

    @Test
    void aValidGroupIsAccepted() {
        assertThatCode(() -> check(new Sum(), "r1", JOURNAL)).doesNotThrowAnyException();
    }

    @Test
    void aReplicaThatIsNotAVoterIsRejected() {
        assertRefused(new Sum(), "r2", JOURNAL, "r1 is not a voter of the group sum[r2]");
    }

    @Test
    void aMachineWithoutACodecIsRejected() {
        Sum machine = new Sum(null, JsonCodec.snapshots(Long.class));
        assertRefused(machine, "r1", JOURNAL, "the group sum has no codec for commands");
    }

    @Test
    void aGroupWithoutAJournalIsRejected() {
        assertRefused(
                new Sum(),
                "r1",
                ConfigFactory.empty(),
                "r1 has no journal for the group sum: pass the configuration through"
                        + " Journal.configure");
    }
}
