package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.entity.Entity;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.internal.replica.feed.FeedTimes;
import io.ringfence.internal.replica.group.LocalGroupHandle;
import io.ringfence.internal.replica.inspect.Inspector;
import io.ringfence.internal.replica.inspect.Listing;
import io.ringfence.internal.replica.inspect.Page;
import io.ringfence.internal.replica.memory.NodeDisk;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of the feed, and does with it. */
class FeedOperationsTest {

    private static final Duration MONTH = Duration.ofDays(30);

    @TempDir private Path root;
    private Group<?, ?, ?> group;
    private ReplicaHost<?, ?> host;

    record Write(String diary, int events, int bytes) {}

    record Written(String text) {}

    /** Publishes its events to the outbox {@code mails}. */
    record Diary(Duration retention) implements Entity<Integer, Write, Written, Boolean> {

        @Override
        public String name() {
            return "diary";
        }

        @Override
        public String key(Write command) {
            return command.diary();
        }

        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<Written, Boolean> decide(Integer events, Context context, Write c) {
            Written event = new Written("x".repeat(c.bytes()));
            return Decision.publish("mails")
                    .persistAll(Collections.nCopies(c.events(), event), true);
        }

        @Override
        public Integer apply(Integer events, Written event) {
            return events + 1;
        }
    }

    private ReplicaSetup<?, ?> release(Duration retention) {
        if (host != null) host.close();
        group = Group.of("shop", new Diary(retention)).withPartitions(1).withVoters("r1");
        return TestHosts.alone(group, root.resolve("r1"), TestSettings.INSPECTED);
    }

    @AfterEach
    void stop() {
        host.close();
    }

    private EntryId write(int events, int bytes) {
        var written = host.entities(Diary.class).submit(new Write("a", events, bytes), TIMEOUT);
        return ((Outcome.Done<?>) written.toCompletableFuture().join()).at();
    }

    private static <T> Outcome<T> only(CompletionStage<List<Outcome<T>>> outcomes) {
        return outcomes.toCompletableFuture().join().get(0);
    }

    private Optional<OutboxStatus> listed(String name) {
        return only(host.partitioned(group).outboxes(TIMEOUT)).orElseThrow().stream()
                .filter(each -> each.name().equals(name))
                .findAny();
    }

    private OutboxStatus status(String name) {
        assertThat(listed(name)).isPresent();
        return listed(name).orElseThrow();
    }

    private void awaitWaiting(String name, long events, EntryId oldest, int position) {
        await(
                () -> {
                    OutboxStatus now = status(name);
                    assertThat(now.events()).isEqualTo(events);
                    assertThat(now.oldest()).contains(oldest);
                    assertThat(now.oldestPosition()).contains(position);
                });
    }

    private GroupHandle<?, ?> partition() {
        return TestHosts.replica(host, group, 0);
    }

    @Test
    void aFreezeWaitsForTheLeaderAndRejectsWritesUntilItEnds() throws Exception {
        host = release(MONTH).start();
        only(host.partitioned(group).freeze(TIMEOUT)).orElseThrow();

        var diaries = host.entities(Diary.class);
        var held = diaries.submit(new Write("a", 1, 1), Duration.ofMillis(500));
        assertThat(held.toCompletableFuture().join()).isNotInstanceOf(Outcome.Done.class);
        assertThat(diaries.state("a", TIMEOUT).toCompletableFuture().join().orElseThrow()).isZero();

        only(host.partitioned(group).unfreeze(TIMEOUT)).orElseThrow();
        assertThat(write(1, 1)).isGreaterThan(EntryId.ZERO);
    }

    @Test
    void backlogsAndKeptEventsAreCountedUntilTheyAreSkippedOrExpire() throws Exception {
        host = release(MONTH).start();
        List<EntryId> entries = new ArrayList<>();
        for (int i = 0; i < 30; i++) entries.add(write(20, 10_000));
        awaitWaiting("mails", 600, entries.get(0), 0);
        assertThat(status("mails").bytes()).isBetween(6_000_000L, 6_100_000L);
        assertThat(status("mails").problem().orElseThrow())
                .contains("no handler", "KiB of disk", "ringfence outbox remove mails");
        assertThat(status("kept.diary").isRetention()).isTrue();
        assertThat(status("kept.diary").problem()).isEmpty();

        done(partition().skip("mails", entries.get(1), 4, TIMEOUT));
        awaitWaiting("mails", 575, entries.get(1), 5);
        only(host.partitioned(group).snapshot(TIMEOUT)).orElseThrow();
        await(
                () ->
                        assertThat(partition().status().toCompletableFuture().join().snapshot())
                                .isGreaterThan(entries.get(29)));

        host = release(Duration.ofSeconds(1)).start();
        awaitWaiting("mails", 575, entries.get(1), 5);
        assertThat(status("mails").ageMillis()).isPositive();
        done(partition().skip("mails", entries.get(20), TIMEOUT));
        awaitWaiting("mails", 180, entries.get(21), 0);
        awaitWaiting("kept.diary", 600, entries.get(0), 0);
        assertThat(status("kept.diary").problem())
                .contains(
                        "the group keeps these events for 30 days, but this release only for 1s. To"
                                + " confirm that, run ringfence outbox shorten diary");
        assertTimesAreFound(entries);
        assertThat(inspectedIds("mails"))
                .hasSize(180)
                .doesNotHaveDuplicates()
                .startsWith(entries.get(21) + ".0");

        only(host.partitioned(group).removeOutbox("kept.diary", TIMEOUT)).orElseThrow();
        await(() -> assertThat(status("kept.diary").events()).isZero());
        assertThat(status("kept.diary").problem()).isEmpty();
        assertThat(only(host.partitioned(group).removeOutbox("mails", TIMEOUT)).orElseThrow())
                .isEqualTo(180);

        EntryId late = write(3, 1);
        awaitWaiting("mails", 3, late, 0);
        await(() -> assertThat(status("kept.diary").events()).isZero());
        assertThat(status("mails").ageMillis())
                .as("the age of an expired event")
                .isGreaterThanOrEqualTo(1_000);
        assertThatAFullDiskNamesTheBacklog();
    }

    @Test
    void anErasureIsRejectedWithoutRoomForTheSegmentsOfItsEntities() throws Exception {
        host = release(MONTH).start();
        done(host.entities(Diary.class).submit(new Write("rare", 1, 1), TIMEOUT));
        EntryId last = EntryId.ZERO;
        for (int i = 0; i < 160; i++) last = write(2, 100_000);
        done(partition().skip("mails", last, TIMEOUT));
        EntryId marker = only(host.partitioned(group).snapshot(TIMEOUT)).orElseThrow();
        await(
                () ->
                        assertThat(partition().status().toCompletableFuture().join().snapshot())
                                .isGreaterThanOrEqualTo(marker));
        NodeDisk.of(host.system()).assumeFreeBytes(64 << 20);

        assertThat(erase("a"))
                .isInstanceOf(Outcome.Rejected.class)
                .asString()
                .contains("r1 needs room for", "Free or enlarge its disk");
        assertThat(done(host.entities(Diary.class).state("a", TIMEOUT))).isEqualTo(320);
        assertThat(erase("rare")).isInstanceOf(Outcome.Done.class);
    }

    private Outcome<List<String>> erase(String key) {
        return host.partitioned(group)
                .erase(Map.of("diary", List.of(key)), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private void assertThatAFullDiskNamesTheBacklog() {
        for (int i = 0; i < 6; i++) write(20, 10_000);
        await(() -> assertThat(status("kept.diary").events()).isZero());
        NodeDisk.of(host.system()).assumeFreeBytes(25 << 20);
        // A session repeats a command that only the limit of the log rejects.
        Duration brief = Duration.ofMillis(500);
        var diaries = host.entities(Diary.class);
        await(
                () ->
                        assertThat(
                                        diaries.submit(new Write("b", 1, 1), brief)
                                                .toCompletableFuture()
                                                .join())
                                .asString()
                                .contains("the backlog of mails in the group shop takes 1 MiB"));
    }

    private void assertTimesAreFound(List<EntryId> entries) throws InterruptedException {
        FeedReader reader =
                FeedReader.await(LocalGroupHandle.of(partition()).running().shared(), Index.ZERO);
        FeedStream stream = reader.feed().stream("events.diary").orElseThrow();
        assertThat(reader.table().feed().of(stream).segments()).hasSizeGreaterThan(2);
        List<OutboxEvent> all = new ArrayList<>();
        reader.after(stream, EventId.ZERO).forEachRemaining(each -> all.add(each.event()));
        assertThat(all).hasSize(20 * entries.size());
        for (int n = 0; n < all.size(); n += 20) {
            for (long time : List.of(all.get(n).stampMillis(), all.get(n).stampMillis() + 1)) {
                EventId position =
                        new FeedTimes(reader).positionAt(List.of(stream), EventId.ZERO, time);
                assertThat(all)
                        .allMatch(
                                each ->
                                        each.id().isAfter(position)
                                                == (each.stampMillis() >= time));
            }
        }
    }

    private List<String> inspectedIds(String outbox) {
        Inspector inspector = LocalGroupHandle.of(partition()).inspector().orElseThrow();
        List<String> ids = new ArrayList<>();
        OptionalLong from = OptionalLong.empty();
        do {
            JsonNode page =
                    inspector
                            .read(
                                    new Listing(Listing.Kind.OUTBOX, outbox),
                                    new Page("", from, 47, 0))
                            .toCompletableFuture()
                            .join();
            page.path("items").forEach(each -> ids.add(each.path("id").asText()));
            from =
                    page.hasNonNull("next")
                            ? OptionalLong.of(page.path("next").asLong())
                            : OptionalLong.empty();
        } while (from.isPresent());
        return ids;
    }
}
