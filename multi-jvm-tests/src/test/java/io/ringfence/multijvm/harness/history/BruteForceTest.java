package io.ringfence.multijvm.harness.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The checker's pruning does not change its verdicts. */
@DisplayName("C5 the checker of histories")
class BruteForceTest {
    private static final int SEEDS = 1_000;
    private static final int CLIENTS = 4;
    private static final int OPERATIONS = 6;
    private static final int LOST_PERCENT = 25;

    @Test
    void itAgreesWithBruteForceOnShortHistories() {
        int wrong = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            List<Operation> operations = disturbed(seed);
            boolean explained = BruteForce.explains(operations);
            assertThat(Checker.create().check(operations) instanceof Verdict.Linearizable)
                    .as("seed %d, %s", seed, operations)
                    .isEqualTo(explained);
            if (!explained) wrong++;
        }
        assertThat(wrong).as("wrong histories").isBetween(SEEDS / 5, SEEDS * 4 / 5);
    }

    /** Loses some responses, and may swap in that of another operation. */
    private static List<Operation> disturbed(long seed) {
        Random random = new Random(seed);
        List<Operation> all = new ArrayList<>(SimulatedClients.run(seed, CLIENTS, OPERATIONS));
        for (int i = 0; i < all.size(); i++) {
            if (random.nextInt(100) < LOST_PERCENT) all.set(i, lost(all.get(i)));
        }
        Operation one = all.get(random.nextInt(all.size()));
        Operation other = all.get(random.nextInt(all.size()));
        if (!one.isOpen() && !other.isOpen()) {
            all.set(all.indexOf(one), one.answering(other.result()));
        }
        return all;
    }

    private static Operation lost(Operation o) {
        return Operation.open(o.client(), o.key(), o.call(), "lost", o.invokedNanos());
    }
}
