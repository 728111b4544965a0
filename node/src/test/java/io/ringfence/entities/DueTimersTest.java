package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.internal.Internals;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.internal.Contexts;
import io.ringfence.internal.replica.entity.EntityStorage;
import io.ringfence.internal.replica.entity.store.EntityFiles;
import io.ringfence.protocol.EntryId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new leader that finds more due timers on its disk than a window holds. */
class DueTimersTest {
    private static final int BELLS = 1_000;
    private static final String IN_ORDER = "c b a ";
    private static final int TIMERS = 3 * BELLS;

    private final Bell bell = new Bell();
    private final Group<?, ?, ?> group = Group.of("tower", bell).withVoters("r1");
    private final Set<String> readingThreads = ConcurrentHashMap.newKeySet();

    @TempDir Path directory;

    private ReplicaHost<?, ?> host;
    private GroupHandle<?, ?> partition;
    private EntityClient<String, Bell.Command, Bell.Seen> bells;

    /** Its state lists the timers that have fired, and the commands that have looked at it. */
    public static final class Bell implements Entity<String, Bell.Command, Bell.Noted, Bell.Seen> {
        public sealed interface Command {
            String key();
        }

        /** Schedules a timer for each letter, a millisecond apart. */
        public record Arm(String key, String names, long atMillis) implements Command {}

        public record Look(String key) implements Command {}

        public record Forward(String key, String to) implements Command {}

        public record Noted(String word) {}

        public record Seen(String own, int firedOfAll) {}

        private final AtomicInteger fired = new AtomicInteger();
        private volatile boolean slow = true;

        @Override
        public String name() {
            return "bell";
        }

        @Override
        public String key(Command command) {
            return command.key();
        }

        @Override
        public String empty() {
            return "";
        }

        @Override
        public Decision<Noted, Seen> decide(String state, Context context, Command command) {
            Seen seen = new Seen(state, fired.get());
            if (command instanceof Forward c) return send(new Look(c.to())).reply(seen);
            if (!(command instanceof Arm c)) return Decision.persist(new Noted("look"), seen);
            Effects all = Effects.NONE;
            for (int i = 0; i < c.names().length(); i++) {
                Instant at = Instant.ofEpochMilli(c.atMillis() + i);
                all = all.schedule(c.names().substring(i, i + 1), at);
            }
            return all.reply(seen);
        }

        @Override
        public Decision<Noted, Seen> onTimer(
                String state, Context context, String key, String timer) {
            if (timer.equals("!")) throw new IllegalStateException("it fails");
            if (slow) LockSupport.parkNanos(1_000_000);
            fired.incrementAndGet();
            return Decision.persist(new Noted(timer), null);
        }

        @Override
        public String apply(String state, Noted event) {
            return state + event.word() + " ";
        }
    }

    private void start(int daysAhead) throws InterruptedException {
        String settings = "ringfence { clock-offset = %dd, leader.pending-entries = 64 }";
        host =
                TestHosts.alone(
                                group,
                                directory,
                                ConfigFactory.parseString(settings.formatted(daysAhead))
                                        .withFallback(TestSettings.REPLICA))
                        .start();
        bells = host.entities(Bell.class);
        done(bells.state("first", TIMEOUT));
        partition =
                Internals.of(host.partitioned(group))
                        .current()
                        .orElseThrow()
                        .replica(0)
                        .orElseThrow();
        EntityFiles files = ((EntityStorage) Contexts.of(partition).storage()).files();
        files.beforeRead(() -> readingThreads.add(Thread.currentThread().getName()));
    }

    private void restartFromSnapshot() throws InterruptedException {
        EntryId at = done(partition.snapshot(TIMEOUT));
        await(() -> assertThat(status().snapshot()).isGreaterThanOrEqualTo(at));
        host.close();
        start(2);
    }

    @AfterEach
    void stop() {
        host.close();
    }

    private ReplicaStatus status() {
        return partition.status().toCompletableFuture().join();
    }

    private Bell.Seen submit(Bell.Command command) {
        return done(bells.submit(command, TIMEOUT));
    }

    @Test
    void commandsAndMessagesWaitOnlyForTheTimersOfTheirEntity() throws InterruptedException {
        start(0);
        long due = Instant.now().plus(Duration.ofDays(1)).toEpochMilli();
        List<String> keys = IntStream.range(0, BELLS).mapToObj(n -> "b" + n).toList();
        for (int from = 0; from < BELLS; from += 50) {
            keys.subList(from, from + 50).stream()
                    .map(key -> bells.submit(new Bell.Arm(key, "cba", due), TIMEOUT))
                    .toList()
                    .forEach(TestMember::done);
        }
        for (String key : List.of("asked", "told")) submit(new Bell.Arm(key, "cba", due + 9));
        submit(new Bell.Arm("failing", "c!a", due + 9));
        restartFromSnapshot();

        assertThat(submit(new Bell.Look("other")).firedOfAll()).isLessThan(TIMERS);
        assertThat(submit(new Bell.Look("asked")).own()).isEqualTo(IN_ORDER);
        assertThat(submit(new Bell.Look("failing")).own()).isEqualTo("c a ");
        submit(new Bell.Forward("other", "told"));
        await(() -> assertThat(done(bells.state("told", TIMEOUT))).isEqualTo(IN_ORDER + "look "));
        assertThat(bell.fired).hasValueLessThan(TIMERS);

        // The timers that have fired ahead must not hide earlier ones from the next leader.
        restartFromSnapshot();
        bell.slow = false;
        await(() -> assertThat(status().effects().orElseThrow().timers()).isOne());
        assertThat(readingThreads).allMatch(name -> name.startsWith("ringfence-read-ahead"));
        assertThat(keys.stream().map(key -> bells.state(key, TIMEOUT)).toList())
                .map(TestMember::done)
                .containsOnly(IN_ORDER);
        assertThat(done(bells.state("asked", TIMEOUT))).isEqualTo(IN_ORDER + "look ");
    }
}
