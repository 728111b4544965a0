package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entities.Shop;
import io.ringfence.entity.Entity;
import io.ringfence.entity.Migration;
import io.ringfence.internal.replica.entity.EntityMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("SameNameButDifferent") // each kind nests its own types
class EntityHistoryTest {
    @TempDir Path folder;

    @BeforeEach
    void recordTheFirstRelease() {
        check(new Cards.First()).run();
    }

    private EntityCheck check(Entity<?, ?, ?, ?> kind) {
        return MachineCheck.ofEntities(() -> kind)
                .commands(Cards::any)
                .seeds(1)
                .history(new HistoryFolder(folder, true));
    }

    private String recorded() throws IOException {
        return Files.readString(folder.resolve("entities-values.jsonl"));
    }

    private void assertFails(Entity<?, ?, ?, ?> kind, String... words) {
        assertThatThrownBy(check(kind)::run)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(words);
    }

    @Test
    void onlyAnAddedFieldOrKindAppendsToTheFile() throws IOException {
        String first = recorded();
        check(new Cards.First()).commands(random -> new Cards.Load("other", 77, null)).run();
        assertThat(recorded()).isEqualTo(first);

        MachineCheck.ofEntities(Cards.Noted::new, Shop.Stock::new)
                .commands(
                        random ->
                                random.nextBoolean()
                                        ? Cards.any(random)
                                        : new Shop.Stock.Add("tea", 1))
                .seeds(1)
                .history(new HistoryFolder(folder, true))
                .run();

        assertThat(recorded()).startsWith(first);
        assertThat(recorded().substring(first.length())).contains("stock/tea", "\"note\":\"gift\"");
        assertFails(new Cards.Noted(), "the kind of entity stock was removed or renamed");
    }

    /** Reads all that a release wrote which always had a note. */
    private static final class Strict extends Cards.Card<Strict.State> {
        record State(long cents, String note, String owner) {
            State {
                if (note == null) throw new IllegalArgumentException("a note is required");
            }
        }

        Strict() {
            super(load -> new State(load.cents(), "gift", load.card()));
        }
    }

    @Test
    void aStateFromBeforeThePreviousReleaseMustStayReadable() {
        check(new Cards.Noted()).commands(random -> new Cards.Load("a", 1, "gift")).run();
        assertFails(
                new Strict(),
                "must stay readable",
                "a note is required",
                "entities-values.jsonl:1:");
    }

    private static final class AtLeastOne extends Cards.Card<AtLeastOne.State> {
        record State(String owner, long cents) {
            State {
                // A node notices only a substitute that depends on no other field.
                if (owner != null) cents = Math.max(1, cents);
            }
        }

        AtLeastOne() {
            super(load -> new State(load.card(), load.cents()));
        }
    }

    @Test
    void aFieldThatTheJsonLeftOutMustKeepItsValue() {
        assertFails(
                new AtLeastOne(),
                "read as another value",
                "before: {\"cents\":0",
                "now: {\"cents\":1");
    }

    private static final class Doubling extends Cards.Card<Doubling.Balance> {
        record Balance(@JsonProperty("owner") String holder, long cents) {}

        Doubling() {
            super(load -> new Balance(load.card(), 2 * load.cents()));
        }
    }

    @Test
    void rulesAndNamesInTheCodeMayChange() throws IOException {
        String first = recorded();
        check(new Doubling()).run();
        assertThat(recorded()).isEqualTo(first);
    }

    /** Restructures the state to its cents alone. */
    private static Cards.Card<Long> migrating(Function<Cards.First.State, Long> forward) {
        return new Cards.Card<Long>(Cards.Load::cents) {
            @Override
            public Migration<Long> migration() {
                return Migration.from(Cards.First.State.class)
                        .to(Long.class, forward, cents -> new Cards.First.State(null, cents));
            }
        };
    }

    @Test
    void aMigrationRunsOnTheRecordedStates() throws IOException {
        assertFails(
                migrating(old -> 1 / old.cents()),
                "the migration of the entity \"card/Card",
                "/ by zero");
        AtomicLong clock = new AtomicLong();
        assertFails(migrating(old -> clock.incrementAndGet()), "two calls differ");

        check(migrating(Cards.First.State::cents)).run();

        assertThat(recorded()).contains("\"revision\":2,\"state\":3");
        assertFails(
                new Cards.Noted(), "revision 2 of the state of card was removed: keep its step");
    }

    @Test
    void aReleaseMayDropAStepThatAnEarlierOneHasAdded() throws IOException {
        var finished =
                new Cards.Card<Long>(Cards.Load::cents) {
                    @Override
                    public Migration<Long> migration() {
                        return Migration.from(2, Long.class);
                    }
                };
        assertFails(finished, "revision 1 of the state of card was removed");
        check(migrating(Cards.First.State::cents)).run();

        check(finished).run();

        assertThat(recorded().lines().filter(line -> line.contains("\"state\"")))
                .isNotEmpty()
                .allMatch(line -> line.contains("\"revision\":2"));
        check(finished).run();
        assertFails(new Cards.First(), "return Migration.from(2, State.class)");
    }

    @Test
    void aKindIsRemovedOnlyByALineInTheFileOfTypes() throws IOException {
        MachineCheck.ofEntities(Cards.First::new, Shop.Stock::new)
                .commands(random -> new Shop.Stock.Add("tea", 1))
                .seeds(1)
                .history(new HistoryFolder(folder, true))
                .run();
        Cards.Noted noted = new Cards.Noted();
        assertFails(noted, "rewrite stock --remove", "add the line \"removed: stock\"");
        Path types = new HistoryFolder(folder, true).types(EntityMachine.class);
        Files.writeString(types, "removed: stock\n", StandardOpenOption.APPEND);

        check(noted).run();

        assertThat(recorded() + Files.readString(types)).doesNotContain("stock");
    }

    private static final class Renamed extends Cards.First {
        @Override
        public String name() {
            return "voucher";
        }
    }

    @Test
    void theNameTheKeysAndTheFieldsOfAKindAreFixed() {
        assertFails(new Renamed(), "the kind of entity card was removed or renamed");
        assertFails(
                new Cards.OtherKeys(), "was for the entity \"card/Card", "is now for \"card/card");
        assertFails(new Cards.WithoutOwner(), "card:State.owner", "cannot be retired");
    }

    /** The state is also the event. */
    private abstract static class Replaced<S> implements Entity<S, Cards.Load, S, Long> {
        @Override
        public String name() {
            return "card";
        }

        @Override
        public String key(Cards.Load command) {
            return command.card();
        }

        @Override
        public Decision<S, Long> decide(S state, Context context, Cards.Load command) {
            return Decision.persist(state, 0L);
        }

        @Override
        public S apply(S state, S event) {
            return event;
        }
    }

    @Test
    void retiringIsNotAdvisedForAFieldOfBothAnEventAndTheState() {
        var history = new HistoryFolder(folder.resolve("shared"), true);
        var first =
                new Replaced<Cards.First.State>() {
                    @Override
                    public Cards.First.State empty() {
                        return new Cards.First.State("ann", 1);
                    }
                };
        var second =
                new Replaced<Cards.WithoutOwner.State>() {
                    @Override
                    public Cards.WithoutOwner.State empty() {
                        return new Cards.WithoutOwner.State(1);
                    }
                };
        check(first).history(history).run();

        assertThatThrownBy(check(second).history(history)::run)
                .hasMessageContainingAll("card:State.owner", "cannot be retired")
                .hasMessageNotContaining("in retired()");
    }

    @Test
    void aBuildServerWritesNothing() {
        Path empty = folder.resolve("empty");
        assertThatThrownBy(check(new Cards.First()).history(new HistoryFolder(empty, false))::run)
                .hasMessageContaining("entities-values.jsonl is missing");
        assertThat(empty).doesNotExist();
    }
}
