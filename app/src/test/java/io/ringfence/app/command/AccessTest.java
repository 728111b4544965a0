package io.ringfence.app.command;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestHosts;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.http.HttpListening;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.Token;
import io.ringfence.machines.Suite;
import io.ringfence.persistence.StartupException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a client without a secret gets from a node with default settings. */
class AccessTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final Group<?, ?, ?> SHOP = Group.of("shop", new Stock()).withVoters("r1");
    private static final String EVERYWHERE = "akka.remote.artery.bind.hostname = 0.0.0.0";
    private static final String TOKEN = "a-token-for-operators";

    @TempDir private static Path root;

    private static ReplicaHost<?, ?> host;
    private static OperatorHttp open;
    private static OperatorHttp guarded;

    private final Terminal terminal = new Terminal();

    private static ReplicaSetup<?, ?> setup(String directory, String settings) {
        return TestHosts.alone(SHOP, root.resolve(directory), ConfigFactory.parseString(settings))
                .withoutShutdownHook();
    }

    @BeforeAll
    static void start() throws InterruptedException {
        host =
                setup("r1", "ringfence.profile = fast")
                        .withGroup(Group.of("keys", Suite.machine()).withVoters("r1"))
                        .start();
        open = OperatorHttp.start(host, "127.0.0.1", 0);
        guarded =
                OperatorHttp.start(
                        host, HttpListening.at("127.0.0.1", 0).withToken(Token.of(TOKEN)));
        done(host.entities(Stock.class).submit(new Stock.Add("tea", 7), TIMEOUT));
    }

    @AfterAll
    static void stop() {
        open.close();
        guarded.close();
        host.close();
    }

    private static HttpResponse<String> send(String method, String path) throws Exception {
        URI url = URI.create(open.urlAt("127.0.0.1") + path);
        return CLIENT.send(
                HttpRequest.newBuilder(url).method(method, BodyPublishers.noBody()).build(),
                BodyHandlers.ofString());
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /v1/entities/stock",
        "POST, /v1/entities/stock",
        "PUT, /v1/entities/stock?key=tea",
        "DELETE, /v1/entities/stock?key=coffee",
        "POST, /v1/purge?seconds=1",
        "POST, /v1/erase?seconds=1",
        "POST, /v1/rewrite?seconds=1",
        "GET, /groups/shop-0/v1/backup",
        "POST, /v1/partitions/snapshot",
        "POST, /v1/partitions/freeze?timeout=x",
        "POST, /v1/outboxes/accept",
        "POST, /v1/outboxes/mail/accept",
        "POST, /v1/outboxes/mail/skip?up-to=1/1",
        "POST, /v1/outboxes/mail/dead-letters/retry?all=true",
        "POST, /groups/shop-0/v1/outboxes/mail/dead-letters/drop?all=true"
    })
    void withoutATokenTheDataNeedsTheInspector(String method, String path) throws Exception {
        HttpResponse<String> response = send(method, path);

        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains("token", "ringfence.inspector = on");
    }

    @Test
    void aCommandSaysWhatItNeeds() {
        assertThat(terminal.run(open.port(), "backup", root.resolve("refused").toString()))
                .isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("ringfence.inspector = on");
    }

    @Test
    void aTokenNeedsNoInspector() {
        assertThat(terminal.run(guarded.port(), "export", "stock", "--http-token", TOKEN))
                .as(terminal.err())
                .isZero();
        assertThat(terminal.out()).contains("\"tea\"");
    }

    @Test
    void theStatusAndTheRegistryNeedNoInspector() {
        String keys = open.urlAt("127.0.0.1") + "/groups/keys";
        String backup = root.resolve("keys.backup").toString();

        assertThat(terminal.run(open.port(), "status")).as(terminal.err()).isZero();
        assertThat(terminal.run(open.port(), "backup", backup, "--url", keys))
                .as(terminal.err())
                .isZero();
    }

    @Test
    void httpOnANetworkAddressNeedsAToken() {
        assertThatThrownBy(() -> OperatorHttp.start(host, "0.0.0.0", 0).close())
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("ringfence secrets", "ringfence.trusted-network = on");
    }

    @Test
    void aHostOnANetworkAddressNeedsTls() {
        ReplicaSetup<?, ?> alone = setup("refused", EVERYWHERE);
        ReplicaSetup<?, ?> shared =
                alone.withSystem(s -> ActorSystem.create(Behaviors.empty(), "ringfence", s));

        for (ReplicaSetup<?, ?> each : new ReplicaSetup<?, ?>[] {alone, shared}) {
            assertThatThrownBy(() -> each.start().close())
                    .isInstanceOf(StartupException.class)
                    .hasMessageContainingAll("ringfence secrets", "ringfence.trusted-network = on");
        }
    }
}
