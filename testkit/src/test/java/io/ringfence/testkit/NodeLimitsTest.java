package io.ringfence.testkit;

import static io.ringfence.entities.Crate.LIMIT;
import static io.ringfence.entities.Crate.REPLY_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.entities.Crate;
import io.ringfence.entities.Crate.Fill;
import io.ringfence.internal.replica.config.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeLimitsTest {
    /** Its event is a thousand times as long as its command. */
    static final class Echo implements EventSourced<Integer, String, String, String> {
        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<String, String> decide(Integer state, Context context, String command) {
            return Decision.persist(command.repeat(1_000), "ok");
        }

        @Override
        public Integer apply(Integer state, String event) {
            return event.length();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "ringfence.actor-system = guest",
                "ringfence.actor-system = guest, akka.remote.artery.advanced.maximum-frame-size = 1"
                        + " MiB",
                "ringfence { reply-size = 2 MiB, leader.command-size = 300 KiB }"
            })
    void theLimitsAreThoseOfANode(String settings) {
        Config own = ConfigFactory.parseString("ringfence.replica = r1\n" + settings);

        assertThat(NodeLimits.of(own.withFallback(ConfigFactory.parseString("secret = ${UNSET}"))))
                .isEqualTo(Settings.of(RingfenceConfig.load(own)).sizes());
    }

    @Test
    void aRunOfEntitiesRejectsWhatANodeRejects() {
        EntityRun run = MachineRun.entities(new Crate());
        assertThat(run.submit(Crate.class, new Fill("a", LIMIT, REPLY_MAX, 0))).hasSize(REPLY_MAX);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> run.submit(Crate.class, new Fill("a", LIMIT + 1)))
                .withMessageContaining("the entity crate/a is too large");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> run.query(Crate.class, new Crate.Look("a", REPLY_MAX + 1)))
                .withMessageContaining("the answer has 1048577 bytes");
        assertThat(run.state(Crate.class, "a")).hasSize(LIMIT - 2);
    }

    @Test
    void aRunRejectsLargeCommandsAndEvents() {
        var run = MachineRun.of(new Echo());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> run.submit("x".repeat(400_000)))
                .withMessageContaining("the command has 400002 bytes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> run.submit("x".repeat(400)))
                .withMessageContaining("its events and effects have 400002 bytes");
        assertThat(run.events()).isEmpty();
    }

    @Test
    void aCheckFailsIfANodeWouldRejectAGeneratedCommand() {
        var entities =
                MachineCheck.ofEntities(Crate::new).commands(any -> new Fill("a", LIMIT + 1));

        assertThatThrownBy(entities::run)
                .hasMessageContainingAll("size limits", "crate/a is too large");
        assertThatThrownBy(MachineCheck.of(Echo::new).commands(any -> "x".repeat(400))::run)
                .hasMessageContainingAll("size limits", "its events and effects");
        assertThatThrownBy(MachineCheck.of(Echo::new).commands(any -> "x".repeat(400_000))::run)
                .hasMessageContainingAll("size limits", "the command has 400002 bytes");
    }
}
