package io.ringfence.testkit;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.done;
import static io.ringfence.testkit.TableNode.WITHIN;
import static io.ringfence.testkit.TableNode.assertWaits;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.outbox.Outbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The only command and the only event of an {@link EventSourced} join sealed types. Unlike the
 * replicas of entities, its replicas decode the events of the previous release.
 */
@SuppressWarnings("SameNameButDifferent") // a record keeps its name when it joins a sealed type
class JoinedRecordTest {
    private static final String OUTBOX = "changes";

    @TempDir private Path directory;

    static final class Before implements EventSourced<Integer, Before.Take, Before.Taken, Integer> {
        record Take(int items) {}

        record Taken(int items) {}

        @Override
        public Integer empty() {
            return 100;
        }

        @Override
        public Decision<Taken, Integer> decide(Integer left, Context context, Take command) {
            return Decision.publish(OUTBOX).persist(new Taken(command.items()), left);
        }

        @Override
        public Integer apply(Integer left, Taken event) {
            return left - event.items();
        }
    }

    static final class After implements EventSourced<Integer, After.Command, After.Event, Integer> {
        sealed interface Command {}

        record Refill(int items) implements Command {}

        record Take(int items) implements Command {}

        sealed interface Event {}

        record Refilled(int items) implements Event {}

        record Taken(int items) implements Event {}

        @Override
        public Integer empty() {
            return 100;
        }

        @Override
        public Decision<Event, Integer> decide(Integer left, Context context, Command command) {
            Event event =
                    command instanceof Take take
                            ? new Taken(take.items())
                            : new Refilled(((Refill) command).items());
            return Decision.publish(OUTBOX).persist(event, left);
        }

        @Override
        public Integer apply(Integer left, Event event) {
            return event instanceof Taken taken
                    ? left - taken.items()
                    : left + ((Refilled) event).items();
        }
    }

    @Test
    void aHistoryReplaysTheEventsOfTheRecord() throws IOException {
        HistoryFolder folder = new HistoryFolder(directory, true);
        MachineCheck.of(Before::new)
                .commands(any -> new Before.Take(2))
                .seeds(1)
                .history(folder)
                .run();
        Path events = folder.file(After.class, "events");
        Files.move(folder.file(Before.class, "events"), events);
        Files.move(folder.types(Before.class), folder.types(After.class));
        var after =
                MachineCheck.of(After::new)
                        .commands(
                                random ->
                                        random.nextBoolean()
                                                ? new After.Take(2)
                                                : new After.Refill(3))
                        .seeds(1)
                        .history(folder);

        assertThat(Printed.about("this release", after)).contains("Refill", "Refilled");

        assertThat(Printed.about("this release", after)).isEmpty();
        assertThat(Files.readString(events))
                .contains("{\"event\":{\"items\":2}", "Refilled")
                .doesNotContain("Taken");
    }

    @Test
    @Tag("ci")
    void bothReleasesReplayTheEventsOfEachOther() throws InterruptedException {
        try (var host = setup(new Before(), "automatic").start()) {
            assertThat(done(host.submit(new Before.Take(1), WITHIN))).isEqualTo(100);
        }
        try (var host = setup(new After(), "manual").start()) {
            assertThat(done(host.submit(new After.Take(2), WITHIN))).isEqualTo(99);
            assertWaits(
                    host.group().thenCompose(group -> group.submit(new After.Refill(9), WITHIN)),
                    "Refill");
        }
        try (var host = setup(new Before(), "automatic").start()) {
            assertThat(done(host.submit(new Before.Take(3), WITHIN))).isEqualTo(97);
        }
        try (var host = setup(new After(), "automatic").start()) {
            assertThat(done(host.submit(new After.Refill(10), WITHIN))).isEqualTo(94);
            assertThat(done(host.submit(new After.Take(0), WITHIN))).isEqualTo(104);
        }
        assertThatThrownBy(() -> setup(new Before(), "automatic").start().close())
                .hasMessageContainingAll("this is a rollback", "Refill");
        allEventsAreDeliveredAfterARestart();
    }

    private void allEventsAreDeliveredAfterARestart() throws InterruptedException {
        List<After.Event> delivered = new CopyOnWriteArrayList<>();
        Outbox<After.Event, After.Command> outbox =
                Outbox.each(
                        OUTBOX,
                        next -> {
                            delivered.add(next.event());
                            return Optional.empty();
                        });
        After machine = new After();
        try (ReplicaHost<After.Command, Integer> host =
                setup(machine, "automatic").withOutbox(machine, outbox).start()) {
            assertThat(done(host.submit(new After.Take(4), WITHIN))).isEqualTo(104);
            await(
                    () ->
                            assertThat(delivered)
                                    .containsExactly(
                                            new After.Taken(1),
                                            new After.Taken(2),
                                            new After.Taken(3),
                                            new After.Refilled(10),
                                            new After.Taken(0),
                                            new After.Taken(4)));
        }
    }

    private <C> ReplicaSetup<C, Integer> setup(
            EventSourced<Integer, C, ?, Integer> machine, String activation) {
        return TestHosts.alone(
                Group.of("stock", machine).withVoters("r1"),
                directory,
                ConfigFactory.parseString("ringfence.activation = " + activation)
                        .withFallback(TestSettings.QUICK_CLUSTER)
                        .withFallback(TestSettings.REPLICA));
    }
}
