package io.ringfence.internal.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.protocol.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DecodedStatesTest {
    private static final Context NOW = new Context(EntryId.of(1, 1), 1_000, 1, 1_000, Map.of());
    private static final int PAGES = 100;
    private static final long ONE_DIARY_BYTES = 10_000;
    private static final AtomicInteger CREATED = new AtomicInteger();

    record Page(List<String> words) {
        Page {
            CREATED.incrementAndGet();
        }
    }

    enum Action {
        OPEN,
        WRITE,
        SCRIBBLE_AND_FAIL,
        WRITE_AND_SCRIBBLE,
        SCRIBBLE,
        READ,
        READ_SECOND,
        SEND
    }

    record Command(String key, Action action, List<String> words) {
        Command(String key, Action action) {
            this(key, action, List.of());
        }
    }

    /** Changes its state in place, and replies with the words of the first page. */
    static final class Diary implements Entity<List<Page>, Command, Action, List<String>> {
        @Override
        public String name() {
            return "diary";
        }

        @Override
        public String key(Command command) {
            return command.key();
        }

        @Override
        public List<Page> empty() {
            return new ArrayList<>();
        }

        @Override
        public Decision<Action, List<String>> decide(
                List<Page> pages, Context context, Command command) {
            if (command.action() == Action.OPEN || command.action() == Action.WRITE) {
                return Decision.persist(command.action(), List.of());
            }
            if (command.action() == Action.WRITE_AND_SCRIBBLE) {
                return Decision.persistThenReply(
                        Action.WRITE,
                        (List<Page> after) -> {
                            after.get(1).words().add("scribble");
                            return List.of();
                        });
            }
            List<String> first = pages.get(command.action() == Action.READ_SECOND ? 1 : 0).words();
            if (command.action().name().startsWith("SCRIBBLE")) first.add("scribble");
            if (command.action() == Action.SEND) {
                return send(new Command("b", Action.OPEN, first)).reply(first);
            }
            if (command.action() == Action.SCRIBBLE_AND_FAIL) throw new IllegalStateException("no");
            return Decision.reply(first);
        }

        @Override
        public List<Page> apply(List<Page> pages, Action action) {
            if (action == Action.WRITE) pages.get(0).words().add("more");
            else IntStream.range(0, PAGES).forEach(i -> pages.add(new Page(List.of("dear"))));
            return pages;
        }
    }

    private final DecodedStates cache = new DecodedStates(ONE_DIARY_BYTES, 10 * ONE_DIARY_BYTES);
    private final EntityMachine machine =
            EntityMachine.of(List.of(new Diary())).decodingInto(cache);
    private EntityMap entities = machine.empty();

    /** Returns how many pages were created. */
    private int submit(String key, Action action) {
        CREATED.set(0);
        for (EntityEvent each : machine.decide(entities, NOW, new Command(key, action)).events()) {
            entities = machine.apply(entities, each);
        }
        return CREATED.get();
    }

    private Object query(EntityMap state, Action action) {
        CREATED.set(0);
        return ((EntityReply.Reply) machine.query(state, NOW, new Command("a", action))).value();
    }

    @Test
    void aWriteReadsBackWhatItChangesAndAQueryNothing() {
        submit("a", Action.OPEN);
        query(entities, Action.READ);
        assertThat(CREATED).hasValue(0);

        assertThat(submit("a", Action.WRITE)).isOne();

        assertThat(query(entities, Action.READ)).isEqualTo(List.of("dear", "more"));
        assertThat(CREATED).hasValue(0);
    }

    @Test
    void whatARejectedDecisionOrAQueryChangesInPlaceIsLost() {
        submit("a", Action.OPEN);
        assertThatThrownBy(() -> submit("a", Action.SCRIBBLE_AND_FAIL)).hasMessage("no");
        submit("a", Action.WRITE);
        submit("a", Action.SCRIBBLE);
        submit("a", Action.WRITE);
        assertThat(query(entities, Action.SCRIBBLE))
                .isEqualTo(List.of("dear", "more", "more", "scribble"));
        submit("a", Action.WRITE);

        assertThat(query(entities, Action.READ)).isEqualTo(List.of("dear", "more", "more", "more"));
    }

    /** Replies and messages are encoded while another thread may have the state. */
    @Test
    void aLaterChangeInPlaceReachesNoReplyAndNoMessage() {
        submit("a", Action.OPEN);
        Object read = query(entities, Action.READ);
        submit("a", Action.WRITE);
        var sent = machine.decide(entities, NOW, new Command("a", Action.SEND));
        query(entities, Action.SCRIBBLE);

        List<String> written = List.of("dear", "more");
        assertThat(read).isEqualTo(List.of("dear"));
        assertThat(sent.reply()).isEqualTo(new EntityReply.Reply("diary", written));
        assertThat(sent.effects().messages())
                .containsExactly(new Command("b", Action.OPEN, written));
    }

    @Test
    void whatAReplyChangesInPlaceIsLost() {
        submit("a", Action.OPEN);
        submit("a", Action.WRITE_AND_SCRIBBLE);
        submit("a", Action.WRITE);

        assertThat(query(entities, Action.READ_SECOND)).isEqualTo(List.of("dear"));
    }

    @Test
    void aDecisionThatIsNeverCommittedLeavesNothing() {
        submit("a", Action.OPEN);
        EntityMap committed = entities;
        query(committed, Action.READ);
        submit("a", Action.WRITE);
        assertThat(query(committed, Action.READ)).isEqualTo(List.of("dear"));

        entities = committed;
        submit("a", Action.WRITE);

        assertThat(query(entities, Action.READ)).isEqualTo(List.of("dear", "more"));
    }

    @Test
    void theCacheBorrowsWhatItIsLentAndGivesItBack() {
        submit("a", Action.OPEN);
        submit("b", Action.OPEN);
        assertThat(submit("a", Action.WRITE)).as("after b has evicted it").isGreaterThan(PAGES);

        cache.lend(ONE_DIARY_BYTES);
        submit("b", Action.WRITE);
        assertThat(submit("a", Action.WRITE)).isOne();
        assertThat(cache.borrowedBytes()).isPositive();

        cache.giveBack();
        assertThat(cache.borrowedBytes()).isZero();
        assertThat(submit("b", Action.WRITE)).isGreaterThan(PAGES);
    }
}
