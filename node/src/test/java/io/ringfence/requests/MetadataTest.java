package io.ringfence.requests;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.GroupNode;
import io.ringfence.Ringfence;
import io.ringfence.TestMember;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.GroupClient;
import io.ringfence.api.GroupSession;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.outbox.Outbox;
import io.ringfence.protocol.internal.format.Feature;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The metadata of commands on its way through a group, and the trace that it carries. */
public class MetadataTest {
    private static final Echo ECHO = new Echo();
    private static final List<String> SPANS = new CopyOnWriteArrayList<>();
    private static final List<Node> NODES = new ArrayList<>();

    /** Replies with the metadata. A command that starts with "publish" is also published. */
    static final class Echo implements EventSourced<String, String, String, String> {
        @Override
        public String empty() {
            return "";
        }

        @Override
        public Decision<String, String> decide(String state, Context context, String command) {
            String seen = context.metadata().toString();
            if (command.equals("?")) return Decision.reply(state);
            return command.equals("publish")
                    ? Decision.publish("out").persist(seen, seen)
                    : Decision.persist(command + seen, seen);
        }

        @Override
        public String apply(String state, String event) {
            return event;
        }
    }

    /** Its state is the metadata of the last command. */
    static final class Last implements StateMachine<String, String, String> {
        @Override
        public String empty() {
            return "";
        }

        @Override
        public Applied<String, String> apply(String state, Context context, String command) {
            return new Applied<>(
                    command.equals("?") ? state : context.metadata().toString(), state);
        }

        @Override
        public Codec<String, String> codec() {
            return JsonCodec.of(String.class, String.class);
        }

        @Override
        public SnapshotCodec<String> snapshots() {
            return JsonCodec.snapshots(String.class);
        }
    }

    /** Traces the commands of a thread that has a trace id. */
    public record Tracer(String node, List<String> spans)
            implements ObservationHandler<Observation.Context> {
        public static final ThreadLocal<String> TRACE = new ThreadLocal<>();

        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        public void onStart(Observation.Context context) {
            String trace =
                    context instanceof ReceiverContext<?> received
                            ? extract(received)
                            : inject((SenderContext<?>) context);
            if ("malformed".equals(trace)) throw new IllegalArgumentException(trace);
            if (trace != null) context.put("trace", trace);
        }

        private static <T> String inject(SenderContext<T> context) {
            if (TRACE.get() != null) {
                context.getSetter().set(context.getCarrier(), "trace", TRACE.get());
            }
            return TRACE.get();
        }

        private static <T> String extract(ReceiverContext<T> context) {
            return context.getGetter().get(context.getCarrier(), "trace");
        }

        @Override
        public void onStop(Observation.Context context) {
            if (context.containsKey("trace")) {
                spans.add(context.get("trace") + " " + context.getContextualName() + " on " + node);
            }
        }
    }

    static final class Node extends TestMember {
        final GroupHandle<String, String> echo;

        Node(String replica) {
            super(config("echo", replica, Disk.empty(), ConfigFactory.empty()));
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig().observationHandler(new Tracer(replica, SPANS));
            echo =
                    Ringfence.get(system())
                            .observations(registry)
                            .init(Group.of("echo", ECHO).withVoters("r1", "r2"));
        }
    }

    @BeforeAll
    static void start() {
        NODES.addAll(List.of(new Node("r1"), new Node("r2")));
        NODES.forEach(node -> node.join(NODES.get(0)));
        done(follower().query("?", TIMEOUT));
        NODES.get(0)
                .await(
                        () ->
                                assertThat(
                                                follower()
                                                        .status()
                                                        .toCompletableFuture()
                                                        .join()
                                                        .versions()
                                                        .orElseThrow()
                                                        .format())
                                        .isGreaterThanOrEqualTo(Feature.HIGHEST_FORMAT));
    }

    @BeforeEach
    void lead() {
        done(follower().transfer("r1", TIMEOUT));
    }

    @AfterAll
    static void stop() {
        TestMember.closeAll(NODES);
    }

    private static GroupHandle<String, String> follower() {
        return NODES.get(1).echo;
    }

    @Test
    void metadataReachesDecideFromEveryKindOfClient() {
        try (TestMember service = TestMember.service().join(NODES.get(0))) {
            GroupClient<String, String> remote =
                    RingfenceClient.get(service.system()).group("echo", ECHO.codec());
            for (GroupClient<String, String> client : List.of(follower(), remote)) {
                GroupSession<String, String> session = client.session();
                // Together, so that they share a message.
                List<CompletionStage<Outcome<String>>> outcomes =
                        List.of(
                                client.submit("a", Map.of("z", "1", "a", "é"), TIMEOUT),
                                client.submit("b", TIMEOUT),
                                session.submit("c", Map.of("user", "ann"), TIMEOUT),
                                session.submit("d", TIMEOUT));

                assertThat(outcomes)
                        .map(TestMember::done)
                        .containsExactly("{a=é, z=1}", "{}", "{user=ann}", "{}");
            }
            service.leave();
        }
    }

    @Test
    void oneTraceRunsFromSubmitToTheCallOfTheNextLeaderAndItsCommand() {
        Tracer.TRACE.set("t1");
        CompletionStage<Outcome<String>> submitted =
                follower().session().submit("publish", TIMEOUT);
        Tracer.TRACE.remove();
        done(submitted);
        follower()
                .deliver(
                        ECHO,
                        Outbox.each("out", next -> Optional.of("handled " + next.metadata())));

        done(follower().transfer("r2", TIMEOUT));

        NODES.get(1)
                .await(
                        () ->
                                assertThat(done(follower().query("?", TIMEOUT)))
                                        .isEqualTo("handled {trace=t1}{trace=t1}"));
        assertThat(SPANS)
                .containsExactly(
                        "t1 decide String on r1",
                        "t1 commit on r1",
                        "t1 submit String on r2",
                        "t1 deliver out on r2",
                        "t1 decide String on r2");
    }

    @Test
    void aTracerThatThrowsFailsNoCommand() {
        assertThat(done(follower().submit("a", Map.of("trace", "malformed"), TIMEOUT)))
                .isEqualTo("{trace=malformed}");
    }

    @Test
    void invalidMetadataIsRejectedBeforeItIsSent() {
        Map<String, String> many =
                IntStream.range(0, 17).boxed().collect(Collectors.toMap(i -> "k" + i, i -> ""));
        Map<Map<String, String>, String> reasons =
                Map.of(
                        many,
                        "17 keys",
                        Map.of("k", "v".repeat(2_048)),
                        "2049 characters",
                        Map.of("k", "\uD800"),
                        "surrogate",
                        Collections.singletonMap("k", null),
                        "null");

        reasons.forEach(
                (metadata, reason) ->
                        assertThatThrownBy(
                                        follower()
                                                        .submit("a", metadata, TIMEOUT)
                                                        .toCompletableFuture()
                                                        .getNow(null)
                                                ::orElseThrow)
                                .hasMessageContaining(reason));
    }

    @Test
    void aStateMachineSeesTheSameMetadataWhenItReplaysItsLog() {
        Disk disk = Disk.empty();
        Group<String, String, String> group =
                Group.of(GroupNode.GROUP, new Last()).withVoters("r1");
        try (GroupNode<String, String> node = new GroupNode<>("r1", disk, group, "")) {
            node.join(node);
            done(node.group().submit("a", Map.of("user", "ann"), TIMEOUT));
        }

        try (GroupNode<String, String> node = new GroupNode<>("r1", disk, group, "")) {
            assertThat(node.join(node).query("?")).isEqualTo("{user=ann}");
        }
    }
}
