package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestMember;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.NotDone;
import io.ringfence.api.internal.Internals;
import io.ringfence.app.command.Accounts.Book;
import io.ringfence.app.command.Accounts.Cents;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.Migration;
import io.ringfence.internal.node.calls.Rewrite;
import io.ringfence.outbox.EntityOutbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * One host goes through the releases that drop a step of {@code account} and the kind {@code
 * coupon}. Each test continues with the data of the previous one. {@code -Drewrite.entities} sets
 * the number of accounts, for timing the command.
 */
@Tag("ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RewriteTest {
    private static final int ACCOUNTS = Integer.getInteger("rewrite.entities", 40);
    private static final long FAULTY_EUROS = 770_077;
    private static final Instant LATER = Instant.parse("2100-01-01T00:00:00Z");
    private static final List<String> EVENTS = new CopyOnWriteArrayList<>();

    @TempDir private static Path root;
    private static RestoreScene scene;

    /** Has dropped the first revision. */
    static final class Finished extends Accounts.Release<Cents> {
        @Override
        public Cents empty() {
            return new Cents(0);
        }

        @Override
        public Cents apply(Cents state, Long amount) {
            return new Cents(state.balance() + amount);
        }

        @Override
        public Migration<Cents> migration() {
            return Migration.from(2, Cents.class);
        }
    }

    record Use(String key, String action) {}

    static class Coupon implements Entity<Integer, Use, String, Void> {
        @Override
        public String name() {
            return "coupon";
        }

        @Override
        public String key(Use command) {
            return command.key();
        }

        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<String, Void> decide(Integer state, Context context, Use c) {
            return switch (c.action()) {
                case "issue" -> Decision.publish("mail").persist("issued", null);
                case "remind" -> Decision.schedule("reminder", LATER).reply(null);
                case "send" -> send(new Use("other", "unknown")).reply(null);
                case "delete" -> delete().reply(null);
                default -> throw new IllegalArgumentException("an unknown action");
            };
        }

        @Override
        public Integer apply(Integer state, String event) {
            return state + 1;
        }
    }

    static final class KeptCoupon extends Coupon {
        @Override
        public Duration retention() {
            return Duration.ofDays(1);
        }
    }

    @BeforeAll
    static void writeUnderTheFirstRelease() throws IOException {
        scene = new RestoreScene(root, "r1");
        scene.start(release("old", new Accounts.First(), new KeptCoupon()));
        var accounts = scene.host("r1").entities(Accounts.First.class);
        for (int from = 0; from < ACCOUNTS; from += 500) {
            IntStream.range(from, Math.min(ACCOUNTS, from + 500))
                    .mapToObj(n -> new Book("a" + n, 1 + n % 100, Map.of()))
                    .map(book -> accounts.submit(book, TIMEOUT))
                    .toList()
                    .forEach(TestMember::done);
        }
        done(accounts.submit(new Book("faulty", FAULTY_EUROS, Map.of("fee", LATER)), TIMEOUT));
        done(accounts.submit(new Book("timer only", 0, Map.of("fee", LATER)), TIMEOUT));
        for (String action : List.of("issue", "remind", "send")) use(action);
        Files.writeString(
                root.resolve("old.jsonl"),
                "{\"key\":\"imported\",\"revision\":1,\"state\":{\"balance\":3,\"fax\":null}}\n");
        scene.stopAll();
        scene.start(consuming(group(new Accounts.Second(), new Coupon())));
        await(() -> assertThat(scene.online("status")).doesNotContain("waiting for"));
        scene.backUp("shop", "unfinished");
    }

    @AfterAll
    static void stop() {
        Accounts.UNCONVERTIBLE.remove(FAULTY_EUROS);
        scene.close();
    }

    private static Group<?, ?, ?> group(Entity<?, ?, ?, ?>... kinds) {
        return Group.of("shop", kinds).withPartitions(2).withVoters("r1");
    }

    private static ReplicaSetup<?, ?> release(String data, Entity<?, ?, ?, ?>... kinds) {
        return scene.setup(data, "r1", group(kinds));
    }

    /** Its consumer gets the events of all kinds. */
    private static ReplicaSetup<?, ?> consuming(Group<?, ?, ?> group) {
        EntityOutbox.Handler<Object> handler =
                (key, event) -> {
                    EVENTS.add(key + " " + event.sequence());
                    return Optional.empty();
                };
        return scene.setup("old", "r1", group)
                .withOutbox(group, EntityOutbox.each("all", Object.class, handler).fromNow());
    }

    private static EntityClient<Integer, Use, Void> coupons() {
        return scene.host("r1").entities(Coupon.class);
    }

    private static void use(String action) {
        done(coupons().submit(new Use("c1", action), TIMEOUT));
    }

    @Test
    @Order(1)
    void anEntityWhoseConversionThrowsIsNamedAndTheOthersAreConverted() {
        Accounts.UNCONVERTIBLE.add(FAULTY_EUROS);
        long startNanos = System.nanoTime();

        String output = scene.online(Exit.INCOMPLETE, "rewrite", "account");

        System.out.printf("converting took %d ms%n", (System.nanoTime() - startNanos) / 1_000_000);
        assertThat(output)
                .contains("Converted entities: %,d.".formatted(ACCOUNTS), "- account/faulty: ")
                .contains("a bug");
    }

    @Test
    @Order(2)
    void aRepeatedRewriteFinishesAndKeepsTimersAndCountsWithoutAnEvent() {
        Accounts.UNCONVERTIBLE.remove(FAULTY_EUROS);

        long startNanos = System.nanoTime();

        String output = scene.online("rewrite", "account");

        System.out.printf("finishing took %d ms%n", (System.nanoTime() - startNanos) / 1_000_000);
        assertThat(output).contains("Converted entities: 1.", "Migration.from(2, State.class)");
        assertThat(scene.online("export", "account").lines())
                .filteredOn(line -> line.contains("faulty"))
                .singleElement()
                .asString()
                .contains("\"fee\":\"" + LATER, "\"sequence\":1", "\"balance\":77007700");
        var accounts = scene.host("r1").entities(Accounts.Second.class);
        done(accounts.submit(new Book("faulty", 5, Map.of()), TIMEOUT));
        await(() -> assertThat(EVENTS).containsExactly("faulty 2"));
        scene.online("import", "account", scene.path("old.jsonl"));
    }

    @Test
    @Order(3)
    void aRemovalNamesAllThatRemainsAndLeavesTheKindOpen() {
        assertThat(scene.online(Exit.INCOMPLETE, "rewrite", "coupon", "--remove"))
                .contains("such as c1", "ringfence outbox shorten coupon")
                .contains("mail has undelivered events", "outbox drop messages.parked");

        use("delete");
        scene.online("outbox", "shorten", "coupon");
        scene.online("outbox", "remove", "mail");
        String left = scene.online(Exit.INCOMPLETE, "rewrite", "coupon", "--remove");

        assertThat(left.lines().filter(line -> line.startsWith("- "))).hasSize(1);
        String id = left.replaceAll("(?s).*has messages: ([^ ]+)\\. For.*", "$1");
        String partition = left.replaceAll("(?s).*--partition (\\d+).*", "$1");
        scene.online("outbox", "drop", "messages.parked", id, "--partition", partition);
    }

    /** The compaction alone takes longer than that second. */
    @Test
    @Order(4)
    void aRemovalThatRunsOutOfTimeReopensTheKind() {
        var partitions = Internals.of(scene.host("r1").groups().get(0).partitions().orElseThrow());

        var removal = partitions.startRewrite("coupon", Rewrite.Goal.REMOVE, Duration.ofSeconds(1));

        assertThat(new NotDone(removal.outcome().toCompletableFuture().join()))
                .hasMessageContaining("after 1 s");
        use("remind");
        use("delete");
    }

    @Test
    @Order(5)
    void aRemovedKindStoresNothingUntilItIsReopened() {
        assertThat(scene.online("rewrite", "coupon", "--remove")).contains("empty and closed");
        var rejected = coupons().submit(new Use("c1", "remind"), TIMEOUT).toCompletableFuture();
        assertThat(new NotDone(rejected.join())).hasMessageContaining("rewrite coupon --reopen");

        scene.online("rewrite", "coupon", "--reopen");

        use("remind");
        use("delete");
        scene.online("rewrite", "coupon", "--remove");
    }

    @Test
    @Order(6)
    void aReleaseWithoutTheStepAndTheKindReadsAllEntities() {
        scene.backUp("shop", "finished", "--freeze");
        scene.online("unfreeze");

        scene.stopAll();

        assertReadsAllEntities(consuming(group(new Finished())));
        await(() -> assertThat(EVENTS).containsExactly("faulty 2", "a1 2"));
    }

    private static void assertReadsAllEntities(ReplicaSetup<?, ?> node) {
        var accounts = scene.start(node).entities(Finished.class);

        assertThat(done(accounts.state("a1", TIMEOUT))).isEqualTo(new Cents(200));
        assertThat(done(accounts.state("imported", TIMEOUT))).isEqualTo(new Cents(300));
        done(accounts.submit(new Book("a1", 1, Map.of()), TIMEOUT));
        assertThat(scene.online("export", "account")).doesNotContain("unreadable");
        assertThat(scene.online(Exit.USAGE, "import", "account", scene.path("old.jsonl")))
                .contains("revision 1 of account, and needs an earlier release");
        await(() -> assertThat(scene.online("status")).doesNotContain("waiting for", "coupon"));
    }

    @Test
    @Order(7)
    void aBackupFromBeforeTheRewritesRefusesThatRelease() {
        scene.stopAll();
        ReplicaSetup<?, ?> restored = release("earlier", new Finished());
        scene.offline(Exit.OK, restored, "restore", scene.path("unfinished"));

        assertThat(scene.refused(restored))
                .contains("revision 1 of the state of account", "ringfence rewrite account under")
                .contains("ringfence rewrite coupon --remove");
    }

    @Test
    @Order(8)
    void aLaterBackupKeepsItsMarksInAnotherNumberOfPartitions() {
        scene.stopAll();
        ReplicaSetup<?, ?> wider =
                scene.setup("new", "r1", group(new Finished()).withPartitions(3));

        scene.offline(Exit.OK, wider, "restore", scene.path("finished"), "--partitions=3");

        assertReadsAllEntities(wider);
    }
}
