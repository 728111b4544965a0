package io.ringfence.persistence;

import static io.ringfence.persistence.NoteSystem.GROUP;
import static io.ringfence.persistence.NoteSystem.R1;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.postgres.PostgresDataDirectory;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.replica.Event;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A manual benchmark of sequential event writes. */
@EnabledIfSystemProperty(named = "journal.writes", matches = "\\d+")
class JournalMeasurementTest {
    @RegisterExtension static final SharedServer SERVER = SharedServer.withDefaults();

    private static final int WRITES = Integer.getInteger("journal.writes", 5000);
    private static final int ROUNDS = Integer.getInteger("journal.rounds", 3);
    private static final int ENTRIES = Integer.getInteger("journal.entries", 1);
    private static final int ROWS = Integer.getInteger("journal.rows", 1);
    private static final String[] VARIANTS =
            System.getProperty(
                            "journal.variants",
                            "plugin=ringfence.journal.class ="
                                    + " akka.persistence.jdbc.journal.JdbcAsyncWriteJournal,"
                                    + " ringfence.journal.plugin-dispatcher ="
                                    + " akka.actor.default-dispatcher;ours={}")
                    .split(";");

    @Test
    void measureWriteCost() throws Exception {
        List<Scene> scenes = new ArrayList<>();
        for (String variant : VARIANTS) scenes.add(new Scene(variant));
        for (int i = 0; i <= ROUNDS; i++) {
            for (Scene scene : scenes) scene.run(i);
        }
        for (Scene scene : scenes) scene.system.terminate();
    }

    private static final class Scene {
        final String name;
        final ActorSystem<Integer> system;
        final Database database;
        final CompletableFuture<Void> ready = new CompletableFuture<>();
        CompletableFuture<long[]> done;

        Scene(String variant) throws Exception {
            this.name = variant.replaceFirst("=.*", "");
            this.database = SERVER.fresh();
            Schema.prepare(database);
            String more = variant.replaceFirst("^.*?=", "");
            Config template = ConfigFactory.parseString(more).withFallback(ConfigFactory.load());
            Config config = Journal.configure(template.resolve(), database, GROUP, R1);
            this.system =
                    ActorSystem.create(
                            Behaviors.setup(context -> new Writer(context, this)), "w", config);
            ready.join();
        }

        void run(int round) throws Exception {
            done = new CompletableFuture<>();
            int writes = round == 0 ? 3 * WRITES : WRITES;
            long jvm = jvmNanos();
            long server = serverTicks();
            long begun = System.nanoTime();
            system.tell(writes);
            long[] nanos = done.join();
            long took = System.nanoTime() - begun;
            jvm = jvmNanos() - jvm;
            server = serverTicks() - server;
            Arrays.sort(nanos);
            System.out.printf(
                    "%d %-8s p50 %4d us, p90 %4d us, p99 %5d us, mean %4d us; a write: JVM %4d us,"
                            + " server %4d us%n",
                    round,
                    name,
                    nanos[nanos.length / 2] / 1000,
                    nanos[nanos.length * 9 / 10] / 1000,
                    nanos[nanos.length * 99 / 100] / 1000,
                    took / writes / 1000,
                    jvm / writes / 1000,
                    server * 10_000 / writes);
        }

        private static long jvmNanos() {
            return ((com.sun.management.OperatingSystemMXBean)
                            ManagementFactory.getOperatingSystemMXBean())
                    .getProcessCpuTime();
        }

        private static long serverTicks() throws Exception {
            long ticks = 0;
            for (long pid : new PostgresDataDirectory(SERVER.files()).processes().all()) {
                String[] stat =
                        Files.readString(Path.of("/proc/" + pid + "/stat"))
                                .replaceFirst("^.*\\) ", "")
                                .split(" ");
                ticks += Long.parseLong(stat[11]) + Long.parseLong(stat[12]);
            }
            return ticks;
        }
    }

    private static final class Writer extends EventSourcedBehavior<Integer, Event, Long> {
        private final ActorContext<Integer> context;
        private final Scene scene;
        private long[] nanos;
        private long index;

        Writer(ActorContext<Integer> context, Scene scene) {
            super(PersistenceId.ofUniqueId(Journal.persistenceId(GROUP, R1)));
            this.context = context;
            this.scene = scene;
        }

        @Override
        public String journalPluginId() {
            return Journal.pluginId(GROUP, R1);
        }

        @Override
        public String snapshotPluginId() {
            return Journal.SNAPSHOT_PLUGIN_ID;
        }

        @Override
        public Long emptyState() {
            return 0L;
        }

        @Override
        public CommandHandler<Integer, Event, Long> commandHandler() {
            return (state, left) -> {
                if (nanos == null) nanos = new long[left];
                List<Event> events = new ArrayList<>();
                for (int i = 0; i < ROWS; i++) events.add(event());
                long begun = System.nanoTime();
                return Effect()
                        .persist(events)
                        .thenRun(
                                after -> {
                                    nanos[left - 1] = System.nanoTime() - begun;
                                    if (left > 1) {
                                        context.getSelf().tell(left - 1);
                                    } else {
                                        long[] all = nanos;
                                        nanos = null;
                                        scene.done.complete(all);
                                    }
                                });
            };
        }

        private Event event() {
            EntryId previous = index == 0 ? EntryId.ZERO : EntryId.of(1, index);
            List<Entry> entries = new ArrayList<>();
            for (int i = 0; i < ENTRIES; i++) {
                entries.add(
                        Entry.of(
                                EntryId.of(1, ++index),
                                1_700_000_000_000L + index,
                                new Content.Command(Payload.wrap(new byte[130]))));
            }
            return new Event.EntriesAppended(previous, entries, previous.index());
        }

        @Override
        public EventHandler<Long, Event> eventHandler() {
            return (state, event) -> state + 1;
        }

        @Override
        public SignalHandler<Long> signalHandler() {
            return newSignalHandlerBuilder()
                    .onSignal(RecoveryCompleted.class, (s, done) -> scene.ready.complete(null))
                    .build();
        }
    }
}
