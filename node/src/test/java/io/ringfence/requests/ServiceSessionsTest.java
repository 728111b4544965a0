package io.ringfence.requests;

import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.api.Codec;
import io.ringfence.api.GroupClient;
import io.ringfence.api.GroupSession;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sessions that are closed before they expire, mostly in a group that allows only one. */
class ServiceSessionsTest {
    private static final Codec<String, Long> CODEC = new Counter(false).codec();

    private TestNode node;

    @BeforeEach
    void start() {
        node =
                TestNode.start(
                        "r1",
                        Disk.empty(),
                        new Counter(false),
                        ConfigFactory.parseString("ringfence.sessions.open = 1"),
                        "r1");
        node.join(node);
        node.awaitMembersUp(1);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static GroupClient<String, Long> counter(TestMember service) {
        return RingfenceClient.get(service.system()).group("counter", CODEC);
    }

    @Test
    void aServiceThatStopsFreesItsSession() {
        for (int i = 0; i < 3; i++) {
            try (TestMember service = TestMember.service().join(node)) {
                done(counter(service).session().submit("1", TestNode.TIMEOUT));
            }
        }
        assertThat(node.get()).isEqualTo(3);
    }

    @Test
    void aServiceClosesASessionAndOpensAnother() {
        try (TestMember service = TestMember.service().join(node)) {
            for (int i = 0; i < 3; i++) {
                GroupSession<String, Long> session = counter(service).session();
                done(session.submit("1", TestNode.TIMEOUT));
                done(session.close(TestNode.TIMEOUT));
            }
        }
        assertThat(node.get()).isEqualTo(3);
    }

    /** This happens to a service that opens a session in each of its actors. */
    @Test
    void tooManySessionsAreRejectedWithAdviceToShareOne() {
        try (TestMember service = TestMember.service().join(node)) {
            GroupClient<String, Long> counter = counter(service);
            done(counter.session().submit("1", TestNode.TIMEOUT));
            Outcome<Long> refused =
                    counter.session()
                            .submit("1", Duration.ofSeconds(3))
                            .toCompletableFuture()
                            .join();
            assertThatThrownBy(refused::orElseThrow)
                    .hasMessageContaining("1 sessions are open")
                    .hasMessageContaining("share one");
        }
    }
}
