package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ringfence.entities.Basket;
import io.ringfence.entities.Shop.Order;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Queries, replies from the state after the events, and absent entities. */
class EntityQueriesTest {
    private final EntityRun run = MachineRun.entities(new Basket(), new Order());

    private int submit(Basket.Command command) {
        return run.submit(Basket.class, command);
    }

    private int size(String id) {
        return run.query(Basket.class, new Basket.Size(id));
    }

    private void assertAbsent(String id) {
        assertThat(run.find(Basket.class, id)).isEmpty();
        assertThat(run.queryIfExists(Basket.class, new Basket.Length(id, 0))).isEmpty();
        assertThat(size(id)).isZero();
    }

    @Test
    void aReplyFollowsAllEventsOfItsDecision() {
        assertThat(submit(new Basket.Put("ann", List.of("tea", "milk")))).isEqualTo(2);
        assertThat(submit(new Basket.Put("ann", List.of()))).isEqualTo(2);
        assertThat(submit(new Basket.Clear("ann"))).isZero();
    }

    @Test
    void suchADecisionAlsoSendsPublishesSchedulesAndDeletes() {
        assertThat(submit(new Basket.Share("ann", "bob"))).isOne();
        run.deliverAll();
        assertThat(size("bob")).isOne();
        assertThat(run.published("gifts", Basket.Changed.class)).hasSize(1);

        // The reply function of the timer would throw.
        run.advance(Duration.ofDays(1));

        assertThat(submit(new Basket.Close("ann"))).isEqualTo(3);
        assertAbsent("ann");
    }

    @Test
    void aReplyFunctionThatThrowsRejectsItsCommand() {
        assertThatThrownBy(() -> submit(new Basket.Spill("ann"))).hasMessage("spilled 1");
        assertAbsent("ann");
    }

    @Test
    void anEntityExistsFromItsFirstEventEvenIfItIsEmpty() {
        assertAbsent("ann");
        submit(new Basket.Remind("ann"));
        assertAbsent("ann");

        submit(new Basket.Clear("ann"));

        assertThat(run.find(Basket.class, "ann")).contains(new Basket().empty());
        assertThat(run.queryIfExists(Basket.class, new Basket.Size("ann"))).contains(0);
    }

    @Test
    void aQueryWithEventsOrEffectsIsRejected() {
        for (Basket.Command each : List.of(new Basket.Clear("ann"), new Basket.Remind("ann"))) {
            assertThatThrownBy(() -> run.query(Basket.class, each))
                    .hasMessageContainingAll(each.getClass().getSimpleName(), "submit it");
        }
        assertThat(run.query(Basket.class, new Basket.Put("ann", List.of()))).isZero();
        assertThat(run.timers(Basket.class, "ann")).isEmpty();
        assertAbsent("ann");
    }

    @Test
    void aQueryCannotChangeAStateInPlace() {
        for (int items : List.of(2, 2_000)) {
            String id = "of " + items;
            submit(new Basket.Put(id, Collections.nCopies(items, "some green tea")));
            assertThat(size(id)).isEqualTo(items);

            Throwable failure =
                    catchThrowable(() -> run.query(Basket.class, new Basket.Tamper(id)));

            assertThat(size(id)).as("after a query with the failure %s", failure).isEqualTo(items);
            assertThat(submit(new Basket.Put(id, List.of("milk")))).isEqualTo(items + 1);
        }
    }

    @Test
    void theCheckAcceptsQueriesAndReplyFunctions() {
        MachineCheck.ofEntities(Basket::new)
                .commands(
                        random ->
                                switch (random.nextInt(3)) {
                                    case 0 -> new Basket.Share("ann", "bob");
                                    case 1 -> new Basket.Close("ann");
                                    default -> new Basket.Size("bob");
                                })
                .invariant(
                        all ->
                                all.query(Basket.class, new Basket.Size("bob"))
                                        == all.state(Basket.class, "bob").items().size())
                .seeds(1)
                .run();
    }
}
