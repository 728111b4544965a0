package io.ringfence.releases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaStatus;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.VersionStatus;
import io.ringfence.api.Codec;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.context.Groups;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes are replaced one by one, by the releases that {@code docs/state-machines/releases.md}
 * describes: each example has a group of its own.
 */
@Tag("ci")
class ChangingPageTest {
    private static final String PAGE = "releases.md";
    private static final String MACHINES = "writing.md";
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final List<String> COUNTERS = List.of("counter-rule", "counter-kind");
    private static final String ACCOUNTS = "accounts";

    private static final String READ = "{'Read':{'account':'ann'}}";
    private static final String WITH_FEE = "{'Transfer':{'from':'ann','to':'bob','fee':1}}";

    private static final String FEE =
            """
            -    public record Transfer(String from, String to, long cents) implements Command {}
            +    public record Transfer(String from, String to, long cents, long fee)
            +            implements Command {}

            -    public record Booked(String account, long cents) implements Event {}
            +    public record Booked(String account, long cents, long fee) implements Event {}

            -        Event debit = new Booked(c.from(), -c.cents());
            -        Event credit = new Booked(c.to(), c.cents());
            +        Event debit = new Booked(c.from(), -c.cents(), c.fee());
            +        Event credit = new Booked(c.to(), c.cents(), 0);

            -        long change = ((Booked) event).cents();
            +        long change = ((Booked) event).cents() - ((Booked) event).fee();
            """;

    /** Its only command and its only event are records. */
    private static final String STOCK =
            """
            public class Stock implements EventSourced<Integer,
                    Stock.Take, Stock.Taken, Integer> {
                record Take(int items) {}
                record Taken(int items) {}
                public Integer empty() { return 10; }
                public Integer apply(Integer left, Taken e) { return left - e.items(); }
                public Decision<Taken, Integer> decide(Integer left, Context x, Take c) {
                    return Decision.persist(new Taken(c.items()), left - c.items());
                }
            }
            """;

    private static final String SEALED_STOCK =
            """
            public class Stock implements EventSourced<Integer,
                    Stock.Command, Stock.Event, Integer> {
                sealed interface Command { int items(); }
                record Take(int items) implements Command {}
                record Add(int items) implements Command {}
                sealed interface Event { int items(); }
                record Taken(int items) implements Event {}
                record Added(int items) implements Event {}
                public Integer empty() { return 10; }
                public Integer apply(Integer left, Event e) {
                    return e instanceof Taken ? left - e.items() : left + e.items();
                }
                public Decision<Event, Integer> decide(Integer left, Context x, Command c) {
                    Event e = c instanceof Take ? new Taken(c.items()) : new Added(c.items());
                    return Decision.persist(e, apply(left, e));
                }
            }
            """;

    /** A rule in {@code decide} that would have rejected an earlier command. */
    private static final String RULE =
            """
            +        if (c.cents() > 5) throw new IllegalStateException("at most 5 at once");
                     Event debit = new Booked(c.from(), -c.cents(), c.fee());
            """;

    @TempDir Path root;

    private final Map<String, DocumentedRelease> earlier = new TreeMap<>();
    private final Map<String, DocumentedRelease> later = new TreeMap<>();
    private final Map<String, Disk> disks = new HashMap<>();
    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<DocumentedRelease, Class<?>> compiled = new HashMap<>();

    /** A node, and the release that it runs. */
    private record Node(
            TestNode node,
            Map<String, Codec<Object, Object>> codecs,
            Map<String, GroupHandle<Object, Object>> groups) {}

    @BeforeEach
    void readThePages() throws IOException {
        String imports =
                "import io.ringfence.api.*; import java.util.*; import java.util.function.*;\n";
        DocumentedRelease accounts =
                new DocumentedRelease(
                        "Accounts",
                        imports + block(MACHINES, "Several events, and watches", "java"));
        add(ACCOUNTS, accounts, accounts.changed(FEE).changed(RULE));
        DocumentedRelease counter =
                new DocumentedRelease(
                        "Counter", imports + block(MACHINES, "A `StateMachine`", "java"));
        add("counter-rule", counter, counter.changed(block(PAGE, "A change of meaning", "diff")));
        String conversion = block(MACHINES, "From `StateMachine` to `EventSourced`", "diff");
        add("counter-kind", counter, counter.changed(conversion));
        add(
                "stock",
                new DocumentedRelease("Stock", imports + STOCK),
                new DocumentedRelease("Stock", imports + SEALED_STOCK));
    }

    private static String block(String page, String heading, String language) throws IOException {
        return DocumentedRelease.blocks(page, heading, language).get(0);
    }

    private void add(String group, DocumentedRelease before, DocumentedRelease after) {
        earlier.put(group, before);
        later.put(group, after);
    }

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes.values().stream().map(Node::node).toList());
    }

    private Node start(String replica, Map<String, DocumentedRelease> release) throws IOException {

        // An earlier release replays no event before a snapshot, and elections add entries.
        Config journals =
                ConfigFactory.parseString(
                        "ringfence { snapshots.every-entries = 1000, leader.heartbeat = 500 ms }");
        for (String group : release.keySet()) {
            journals = journals.withFallback(disk(group, replica).journal(group, replica));
        }
        TestNode node = TestNode.start(replica, disk("", replica), new Counter(), journals, VOTERS);
        Node started = new Node(node, new HashMap<>(), new HashMap<>());
        for (Map.Entry<String, DocumentedRelease> each : release.entrySet()) {
            String name = each.getKey();
            Group<Object, Object, Object> group =
                    DocumentedRelease.group(name, compiled(each.getValue()));
            started.codecs().put(name, Groups.machine(group).codec());
            started.groups().put(name, Ringfence.get(node.system()).init(group.withVoters(VOTERS)));
        }
        nodes.put(replica, started);
        return started;
    }

    private Class<?> compiled(DocumentedRelease release) throws IOException {
        if (!compiled.containsKey(release)) {
            compiled.put(release, release.compile(root.resolve("release" + compiled.size())));
        }
        return compiled.get(release);
    }

    private Disk disk(String group, String replica) {
        return disks.computeIfAbsent(group + "/" + replica, name -> Disk.empty());
    }

    private void replace(String replica, String other, Map<String, DocumentedRelease> release)
            throws IOException {
        nodes.get(replica).node().leave();
        start(replica, release).node().join(nodes.get(other).node());
        nodes.get(other).node().awaitMembersUp(VOTERS.length);
    }

    /** The reply to a command in JSON, or why there is none. */
    private String submit(String replica, String group, String command) {
        Node node = nodes.get(replica);
        return told(
                node,
                group,
                node.groups()
                        .get(group)
                        .submit(decoded(node, group, command), TestNode.TIMEOUT)
                        .toCompletableFuture()
                        .join());
    }

    private static Object decoded(Node node, String group, String command) {
        return node.codecs().get(group).decodeCommand(command.replace('\'', '"').getBytes(UTF_8));
    }

    private static String told(Node node, String group, Outcome<Object> outcome) {
        Codec<Object, Object> codec = node.codecs().get(group);
        return outcome.map(reply -> new String(codec.encodeReply(reply), UTF_8).replace('"', '\''))
                .orElseGet(Outcome::toString);
    }

    private void await(Runnable assertion) {
        nodes.get("r1").node().await(assertion);
    }

    @Test
    @DisplayName("nodes are replaced by the releases of the page, and no write is lost")
    void thePageIsTrue() throws IOException {
        for (String replica : VOTERS) start(replica, earlier);
        for (Node each : nodes.values()) each.node().join(nodes.get("r1").node());
        for (Node each : nodes.values()) each.node().awaitMembersUp(VOTERS.length);
        assertThat(submit("r2", ACCOUNTS, transfer(6))).isEqualTo(balance(-6));
        for (String group : COUNTERS) {
            assertThat(submit("r1", group, "{'Add':{'amount':120}}")).isEqualTo("120");
        }

        assertThat(submit("r1", "stock", "{'items':1}")).isEqualTo("9");

        replace("r3", "r1", later);
        assertThat(submit("r3", "stock", "{'Take':{'items':1}}")).isEqualTo("8");
        assertThat(submit("r3", "stock", "{'Add':{'items':5}}")).contains("waiting for an upgrade");
        assertThat(submit("r3", ACCOUNTS, WITH_FEE))
                .contains("waiting for an upgrade", "fee", "r1, r2");
        assertThat(submit("r3", ACCOUNTS, transfer(1))).isEqualTo(balance(-7));
        replace("r2", "r1", later);
        replace("r1", "r2", later);
        assertThat(submit("r1", ACCOUNTS, READ)).isEqualTo(balance(-7));
        for (String group : COUNTERS) {
            assertThat(submit("r1", group, "{'Read':{}}")).isEqualTo("120");
        }
        checkLater();

        replace("r3", "r1", earlier);
        checkEarlier("r3");
    }

    /** The examples do what the page says, once every member knows them. */
    private void checkLater() {
        awaitReply("stock", "{'Add':{'items':500}}", "508");
        awaitReply(ACCOUNTS, transfer(6), "at most 5 at once");
        awaitReply(ACCOUNTS, WITH_FEE, balance(-8));
        awaitReply("counter-rule", "{'Add':{'amount':120}}", "at most 100 at once");
        awaitReply("counter-kind", "{'Add':{}}", "120");
    }

    private static String transfer(int cents) {
        return "{'Transfer':{'from':'ann','to':'bob','cents':%d}}".formatted(cents);
    }

    private static String balance(int cents) {
        return "{'cents':{'ann':%d}}".formatted(cents);
    }

    private void awaitReply(String group, String command, String reply) {
        await(() -> assertThat(submit("r1", group, command)).contains(reply));
    }

    /** An earlier release is refused for its types, and halts at a later version. */
    private void checkEarlier(String replica) {
        GroupHandle<Object, Object> handle = nodes.get(replica).groups().get(ACCOUNTS);
        await(
                () ->
                        assertThat(handle.serving().toString())
                                .contains(
                                        "this release is refused",
                                        "this is a rollback",
                                        "Booked.fee"));
        await(
                () ->
                        assertThat(halted(replica, "counter-rule"))
                                .contains(
                                        "this release knows up to version 1",
                                        "This is a rollback"));
        await(() -> assertThat(halted(replica, "counter-kind")).contains("it contains events"));
        assertThat(submit("r1", ACCOUNTS, READ)).isEqualTo(balance(-8));
    }

    private String halted(String replica, String group) {
        return status(replica, group).versions().flatMap(VersionStatus::halted).orElse("");
    }

    private ReplicaStatus status(String replica, String group) {
        return nodes.get(replica).groups().get(group).status().toCompletableFuture().join();
    }
}
