package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entity.Entity;
import io.ringfence.http.OperatorHttp;
import io.ringfence.persistence.StartupException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One host with PostgreSQL starts other releases on a restored backup of entities. */
@Tag("ci")
@SuppressWarnings("SameNameButDifferent") // each release nests its own types
class RestoredTypesTest {
    @TempDir Path root;

    private final Terminal terminal = new Terminal();
    private ReplicaHost<?, ?> host;
    private OperatorHttp http;
    private String data = "first";

    sealed interface Command {
        String card();
    }

    record Load(String card, long cents) implements Command {}

    /** Sends a {@link Load} that is parked, and publishes an event that no handler takes. */
    record Forward(String card) implements Command {}

    abstract static class Card<S> implements Entity<S, Command, Long, Long> {
        private final LongFunction<S> state;

        Card(LongFunction<S> state) {
            this.state = state;
        }

        @Override
        public String name() {
            return "card";
        }

        @Override
        public String key(Command command) {
            return command.card();
        }

        @Override
        public S empty() {
            return state.apply(0);
        }

        @Override
        public Decision<Long, Long> decide(S before, Context context, Command command) {
            if (!(command instanceof Load load)) {
                return send(new Load("other", -1)).publish("audit").persist(7L, 0L);
            }
            if (load.cents() < 0) throw new IllegalArgumentException("a negative amount");
            return Decision.persist(load.cents(), load.cents());
        }

        @Override
        public S apply(S before, Long cents) {
            return state.apply(cents);
        }
    }

    static final class First extends Card<First.State> {
        record State(long cents) {}

        First() {
            super(State::new);
        }
    }

    static final class Limited extends Card<Limited.State> {
        record State(long cents, int limit) {
            State {
                if (limit == 0) limit = 500;
            }
        }

        Limited() {
            super(cents -> new State(cents, 0));
        }
    }

    static final class Raised extends Card<Raised.State> {
        record State(long cents, int limit, String note) {
            State {
                if (limit == 0) limit = 900;
            }
        }

        Raised() {
            super(cents -> new State(cents, 0, null));
        }
    }

    static final class Renamed extends Card<Renamed.State> {
        record State(long balance, String note) {}

        Renamed() {
            super(cents -> new State(cents, null));
        }
    }

    /** Has one command in place of the sealed ones. */
    static final class Retiring implements Entity<First.State, Retiring.TopUp, Long, Long> {
        record TopUp(String card) {}

        @Override
        public String name() {
            return "card";
        }

        @Override
        public Set<String> retired() {
            return Set.of("commands.card");
        }

        @Override
        public String key(TopUp command) {
            return command.card();
        }

        @Override
        public First.State empty() {
            return new First.State(0);
        }

        @Override
        public Decision<Long, Long> decide(First.State state, Context context, TopUp command) {
            return Decision.reply(state.cents());
        }

        @Override
        public First.State apply(First.State state, Long cents) {
            return new First.State(cents);
        }
    }

    /** Has a record in place of the numbers that were its events. */
    static final class Recording implements Entity<First.State, Command, First.State, Long> {
        @Override
        public String name() {
            return "card";
        }

        @Override
        public Set<String> retired() {
            return Set.of("events.card");
        }

        @Override
        public String key(Command command) {
            return command.card();
        }

        @Override
        public First.State empty() {
            return new First.State(0);
        }

        @Override
        public Decision<First.State, Long> decide(
                First.State state, Context context, Command command) {
            return Decision.reply(state.cents());
        }

        @Override
        public First.State apply(First.State state, First.State event) {
            return event;
        }
    }

    @AfterEach
    void stop() {
        if (host == null) return;
        http.close();
        host.close();
        host = null;
    }

    @Test
    void aRestoreKeepsTheDefaultsAndRefusesAReleaseThatCannotReadTheBackup() throws Exception {
        start(new First(), 1);
        done(host.entities(First.class).submit(new Load("idle", 7), TIMEOUT));
        start(new Limited(), 1);
        done(host.entities(Limited.class).submit(new Load("busy", 1), TIMEOUT));
        online("backup", "--freeze", path("backup"));
        restore("backup", 2);

        assertRefused(new Renamed(), 2, "card:State.cents was removed or renamed");
        start(new Raised(), 2);
        var cards = host.entities(Raised.class);
        done(cards.submit(new Load("new", 1), TIMEOUT));
        assertThat(done(cards.state("idle", TIMEOUT))).isEqualTo(new Raised.State(7, 500, null));
        assertThat(done(cards.state("new", TIMEOUT)).limit()).isEqualTo(900);
    }

    @Test
    void aNameCannotBeRetiredWhileAMessageOrAnEventContainsIt() throws Exception {
        start(new First(), 1);
        done(host.entities(First.class).submit(new Load("idle", 7), TIMEOUT));
        done(host.entities(First.class).submit(new Forward("idle"), TIMEOUT));
        await(() -> assertThat(online("outbox", "list")).contains("1 dead"));
        String[] cause = {"retired()", "1 of the messages", "messages.parked of cards-0"};
        assertRefused(new Retiring(), 1, cause);
        assertRefused(new Recording(), 1, "1 of the events that wait in the outbox audit");

        start(new First(), 1);
        done(host.entities(First.class).state("idle", TIMEOUT));
        online("backup", path("backup"));
        restore("backup", 1);
        assertRefused(new Retiring(), 1, cause);

        start(new First(), 1);
        done(host.entities(First.class).state("idle", TIMEOUT));
        online("outbox", "drop", "messages.parked", "--all");
        start(new Retiring(), 1);
        assertThat(done(host.entities(Retiring.class).submit(new Retiring.TopUp("idle"), TIMEOUT)))
                .isEqualTo(7);
    }

    record Note(String card, String text) {}

    record Plain(String card) {}

    /** Keeps its events for ever, and has retired the text in them. */
    abstract static class Keeping<E> implements Entity<Long, Note, E, Long> {
        @Override
        public String name() {
            return "card";
        }

        @Override
        public Duration retention() {
            return ChronoUnit.FOREVER.getDuration();
        }

        @Override
        public Set<String> retired() {
            return Set.of("card:Note.text");
        }

        @Override
        public String key(Note command) {
            return command.card();
        }

        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Long apply(Long state, E event) {
            return state + 1;
        }
    }

    static final class WithText extends Keeping<Note> {
        @Override
        public Decision<Note, Long> decide(Long state, Context context, Note command) {
            return Decision.persist(command, state);
        }
    }

    static final class WithoutText extends Keeping<Plain> {
        @Override
        public Decision<Plain, Long> decide(Long state, Context context, Note command) {
            return Decision.persist(new Plain(command.card()), state);
        }
    }

    @Test
    void aNameIsRetiredOnlyIfNoKeptEventMayContainIt() throws Exception {
        start(new WithText(), 1);
        var cards = host.entities(WithText.class);
        done(cards.submit(new Note("a", null), TIMEOUT));
        online("backup", path("without"));
        done(cards.submit(new Note("a", "text"), TIMEOUT));
        done(cards.submit(new Note("a", null), TIMEOUT));
        online("backup", path("with"));
        String[] cause = {"\"card:Note.text\" in retired()", "kept.card of cards-0", "for ever"};
        assertRefused(new WithoutText(), 1, cause);

        restore("with", 1);
        assertRefused(new WithoutText(), 1, cause);

        restore("without", 1);
        start(new WithoutText(), 1);
        assertThat(done(host.entities(WithoutText.class).submit(new Note("a", null), TIMEOUT)))
                .isEqualTo(1);
    }

    private void assertRefused(Entity<?, ?, ?, ?> release, int partitions, String... words) {
        assertThatThrownBy(() -> start(release, partitions))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(words);
    }

    private void restore(String backup, int partitions) {
        stop();
        data = "restored-" + backup;
        run(
                "restore",
                path(backup),
                "--partitions=" + partitions,
                "--replica=r1",
                "--voters=r1",
                "--data-dir=" + path(data));
    }

    private void start(Entity<?, ?, ?, ?> release, int partitions)
            throws IOException, InterruptedException {
        stop();
        Group<?, ?, ?> group = Group.of("cards", release).withPartitions(partitions);
        host =
                TestHosts.alone(group.withVoters("r1"), root.resolve(data), TestSettings.INSPECTED)
                        .start();
        http = OperatorHttp.start(host, "127.0.0.1", 0);
    }

    private String path(String name) {
        return root.resolve(name).toString();
    }

    private String online(String... words) {
        Stream<String> node = Stream.of("--url=http://127.0.0.1:" + http.port(), "--timeout=30s");
        return run(Stream.concat(Stream.of(words), node).toArray(String[]::new));
    }

    private String run(String... words) {
        assertThat(terminal.run(Map.of(), words)).as(terminal::err).isEqualTo(Exit.OK);
        return terminal.out() + terminal.err();
    }
}
