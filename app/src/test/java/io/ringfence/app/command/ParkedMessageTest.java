package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entity.Entity;
import io.ringfence.http.OperatorHttp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The later messages of a sender wait for its parked one, from a faulty release to the next. */
@Tag("ci")
class ParkedMessageTest {
    @TempDir private Path root;
    private ReplicaHost<?, ?> host;
    private OperatorHttp http;

    /** Appends the word to the page {@code to}. */
    record Write(String page, String to, String word) {}

    record Page(boolean faulty) implements Entity<String, Write, String, Boolean> {
        @Override
        public String name() {
            return "page";
        }

        @Override
        public String key(Write command) {
            return command.page();
        }

        @Override
        public String empty() {
            return "";
        }

        @Override
        public Decision<String, Boolean> decide(String text, Context context, Write c) {
            if (!c.page().equals(c.to())) {
                return send(new Write(c.to(), c.to(), c.word())).reply(true);
            }
            if (faulty && c.word().equals("old")) throw new IllegalStateException("a fault");
            return Decision.persist(c.word(), true);
        }

        @Override
        public String apply(String text, String word) {
            return (text + " " + word).strip();
        }
    }

    @AfterEach
    void stop() {
        if (http != null) http.close();
        if (host != null) host.close();
    }

    @Test
    void onlyItsOwnSenderWaitsUntilItIsDroppedOrDecided() throws Exception {
        start(new Page(true));
        write("ann", "a", "old");
        write("ann", "a", "new");
        write("bob", "a", "bob");
        awaitText("a", "bob");
        String remedy =
                "1 message is held for \"page/a\".* ringfence outbox drop messages.parked (\\S+)";
        await(() -> assertThat(run("outbox", "list")).containsPattern(remedy));
        await(() -> assertThat(run("status")).contains("Messages are held", "the parked message"));
        Matcher advice = Pattern.compile(remedy).matcher(run("outbox", "list"));
        assertThat(advice.find()).isTrue();

        write("ann", "b", "old");
        write("ann", "b", "new");
        run("outbox", "drop", "messages.parked", advice.group(1), "--partition", "0");
        awaitText("a", "bob new");

        write("bob", "b", "bob");
        awaitText("b", "bob");
        await(() -> run("snapshot"));
        stop();
        start(new Page(true));
        write("ann", "b", "newer");
        write("bob", "b", "again");
        awaitText("b", "bob again");

        stop();
        start(new Page(false));
        awaitText("b", "bob again old new newer");
        await(() -> assertThat(run("status")).doesNotContain("held", "dead letter"));
    }

    private void write(String page, String to, String word) {
        done(host.entities(Page.class).submit(new Write(page, to, word), TIMEOUT));
    }

    private void awaitText(String page, String text) {
        await(
                () ->
                        assertThat(done(host.entities(Page.class).state(page, TIMEOUT)))
                                .isEqualTo(text));
    }

    private void start(Page release) throws IOException, InterruptedException {
        host =
                TestHosts.alone(
                                Group.of("book", release).withPartitions(1).withVoters("r1"),
                                root,
                                ConfigFactory.parseString("ringfence.inspector = on")
                                        .withFallback(TestSettings.PARTITIONS))
                        .start();
        http = OperatorHttp.start(host, "127.0.0.1", 0);
    }

    private String run(String... words) {
        Terminal terminal = new Terminal();
        assertThat(terminal.run(http.port(), words)).as(terminal::err).isEqualTo(Exit.OK);
        return terminal.out();
    }
}
