package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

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
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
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
    void theStatusCountsWhatWaitsInTheLogAndOnDisk() throws Exception {
        host = release(MONTH).start();
        List<EntryId> entries = new ArrayList<>();
        for (int i = 0; i < 30; i++) entries.add(write(20, 10_000));
        awaitWaiting("mails", 600, entries.get(0), 0);
        assertThat(status("mails").bytes()).isBetween(6_000_000L, 6_100_000L);
        assertThat(status("mails").problem().orElseThrow())
                .contains("no handler", "5.8 MiB", "ringfence outbox remove mails");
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
    }

    @Test
    void keptEventsExpire() throws Exception {
        host = release(Duration.ofSeconds(1)).start();
        write(3, 1);
        await(() -> assertThat(status("mails").events()).isEqualTo(3));

        await(() -> assertThat(status("kept.diary").events()).isZero());

        assertThat(status("mails").ageMillis()).isGreaterThanOrEqualTo(1_000);
        assertThat(status("mails").events()).isEqualTo(3);
    }
}
