package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseListing.Item;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeaseListingTest {
    private static final StateMachine<Suite.State, SuiteCommand, SuiteReply> MACHINE =
            Suite.machine();

    private Suite.State state = MACHINE.empty();
    private long index;

    private void acquire(String name, String holder, long ttlMillis) {
        Context context = new Context(EntryId.of(1, ++index), 100, 1, 100, Map.of());
        state = MACHINE.apply(state, context, new Acquire(name, holder, ttlMillis)).state();
    }

    /** The leader's reply at that time on its clock. */
    private LeaseListing listed(long timeMillis, String prefix, String after, int limit) {
        ListLeases query = new ListLeases(prefix, after, limit);
        var answered =
                MACHINE.reservation(Duration.ofMillis(10))
                        .orElseThrow()
                        .use(state, timeMillis, query)
                        .orElseThrow();
        assertThat(answered.reserve()).isEmpty();
        return (LeaseListing) answered.reply().orElseThrow();
    }

    @Test
    void heldLeasesAreListedWithTheirRemainingTime() {
        acquire("b", "h", 50);
        acquire("a", "g", 9);
        Item a = new Item("a", "g", EntryId.of(1, 2), 1);
        Item b = new Item("b", "h", EntryId.of(1, 1), 42);
        assertThat(listed(108, "", "", 9)).isEqualTo(new LeaseListing(List.of(a, b), false));
        assertThat(listed(109, "", "", 9).items()).extracting(Item::name).containsExactly("b");
        assertThat(listed(150, "", "", 9).items()).isEmpty();
    }

    @Test
    void aPageStartsAfterThePreviousOne() {
        for (String name : List.of("x", "jobs/1", "jobs/2", "jobs/3")) acquire(name, "h", 50);
        LeaseListing first = listed(100, "jobs/", "", 2);
        assertThat(first.items()).extracting(Item::name).containsExactly("jobs/1", "jobs/2");
        assertThat(first.more()).isTrue();
        LeaseListing second = listed(100, "jobs/", "jobs/2", 2);
        assertThat(second.items()).extracting(Item::name).containsExactly("jobs/3");
        assertThat(second.more()).isFalse();
    }

    @Test
    void aPageFitsIntoOneMessage() {
        IntStream.range(100, 400).forEach(i -> acquire("n" + i, "h".repeat(250), 50));
        LeaseListing listing = listed(100, "", "", ListLeases.LIMIT_MAX);
        assertThat(listing.more()).isTrue();
        assertThat(Suite.codec().encodeReply(listing)).hasSizeLessThan(64 * 1024);
    }

    @Test
    void onlyALeaderListsLeases() {
        ListLeases query = new ListLeases("", "", 1);
        assertThatThrownBy(() -> MACHINE.query(state, query))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("only a leader");
        assertThatThrownBy(() -> new ListLeases("", "", 0)).hasMessageContaining("1 to 1000");
    }
}
