package io.ringfence.partitions;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.Ledger;
import io.ringfence.Ledger.Command;
import io.ringfence.Ledger.Event;
import io.ringfence.Ledger.Note;
import io.ringfence.Ledger.Totals;
import io.ringfence.LedgerHosts;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.Outcome;
import io.ringfence.outbox.Outbox;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two partitions on one node, with the budget that a heap of 320 MB has by default. */
class MessagesDrainTest {
    private static final String REPLY = "x".repeat(2_048);
    private static final String REPLIES = "replies";
    private static final Echo ECHO = new Echo();

    @TempDir static Path root;
    private static LedgerHosts hosts;
    private static HostedPartitions<Command, Totals> ledger;
    private static String[] keys;
    private long before;

    /** Takes notes such as "ask b 3", which makes b send three replies. Counts the replies. */
    static final class Echo extends Ledger {
        @Override
        public Decision<Event, Totals> decide(Book book, Context context, Command command) {
            if (!(command instanceof Note note)) return super.decide(book, context, command);
            String[] words = note.text().split(" ");
            return switch (words[0]) {
                case "ask" ->
                        send(new Note(words[1], "request " + note.account() + " " + words[2]))
                                .reply(Totals.NONE);
                case "request" -> replies(words[1], Integer.parseInt(words[2]));
                case "poison" -> send(new Note(words[1], "throw " + REPLY)).reply(Totals.NONE);
                case "throw" -> throw new IllegalStateException("poisoned");
                case "publish" ->
                        Decision.publish(REPLIES).persist(new Noted(words[1], ""), Totals.NONE);
                default -> Decision.persist(new Credited("replies", 0, 0), Totals.NONE);
            };
        }

        private static Decision<Event, Totals> replies(String to, int count) {
            Effects all = Effects.NONE;
            for (int i = 0; i < count; i++) all = all.send(new Note(to, REPLY));
            return all.reply(Totals.NONE);
        }
    }

    @BeforeAll
    static void start() throws InterruptedException {
        hosts = new LedgerHosts(root, 2, "r1");
        keys = new String[] {hosts.account("a", 0), hosts.account("a", 1)};
        Outbox<Event, Command> replies =
                Outbox.each(
                        REPLIES,
                        next ->
                                Optional.of(
                                        new Note(((Ledger.Noted) next.event()).account(), REPLY)));
        hosts.start(
                "r1",
                Group.of("ledger", ECHO).withPartitions(2).withVoters("r1"),
                "ringfence.heap.budget = 64 MB",
                setup -> setup.withOutbox(ECHO, replies));
        ledger = hosts.client("r1");
    }

    @AfterAll
    static void stop() {
        hosts.close();
    }

    @BeforeEach
    void countEarlierReplies() {
        before = LedgerHosts.totals(ledger).received();
    }

    /** Submits all at once, and returns how many were accepted. */
    private static long submit(int count, IntFunction<Command> commands) {
        return IntStream.range(0, count)
                .mapToObj(n -> ledger.submit(commands.apply(n), TIMEOUT).toCompletableFuture())
                .toList()
                .stream()
                .map(outcome -> outcome.join())
                .filter(Outcome.Done.class::isInstance)
                .count();
    }

    private void awaitReplies(long count) {
        assertThat(count).isPositive();
        await(() -> assertThat(LedgerHosts.totals(ledger).received() - before).isEqualTo(count));
    }

    @Test
    void smallRequestsGetTheirLargeRepliesInBothDirections() {
        awaitReplies(submit(2_000, n -> new Note(keys[n % 2], "ask " + keys[1 - n % 2] + " 1")));
    }

    @Test
    void aPartitionThatFansOutToItselfDoesNotBlockItself() {
        awaitReplies(10 * submit(100, n -> new Note(keys[0], "ask " + keys[0] + " 10")));
    }

    @Test
    void parkedMessagesHoldUpNoOthersHoweverManyTheyAre() {
        AtomicLong senders = new AtomicLong();
        IntFunction<Command> poison =
                n ->
                        new Note(
                                hosts.account("p" + senders.incrementAndGet() + "-", 0),
                                "poison " + keys[1]);
        Command request = new Note(keys[0], "request " + keys[1] + " 1");
        AtomicLong parked = new AtomicLong();
        await(() -> assertThat(parked.addAndGet(submit(150, poison))).isGreaterThanOrEqualTo(450));
        await(() -> assertThat(submit(1, n -> request)).isOne());

        awaitReplies(1);
        await(() -> assertThat(hosts.view("r1").backlog(1).parked()).isEqualTo(parked.get()));
    }

    @Test
    void aHandlersCommandReachesThePartitionOfItsKey() {
        long there = done(ledger.query(new Ledger.Read(keys[1]), TIMEOUT)).received();
        done(ledger.submit(new Note(keys[0], "publish " + keys[1]), TIMEOUT));
        done(ledger.submit(new Note(keys[0], "publish " + keys[0]), TIMEOUT));

        awaitReplies(2);
        assertThat(done(ledger.query(new Ledger.Read(keys[1]), TIMEOUT)).received())
                .isEqualTo(there + 1);
    }
}
