package io.ringfence.app.command.mistakes;

import static io.ringfence.TestMember.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.command.mistakes.Scenario.Layout;
import io.ringfence.app.command.mistakes.Scenario.Procedure;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A backup of production is restored for staging, whose nodes have production's ids and seeds. They
 * start while production is in a rolling restart.
 */
final class StagingCopy {
    private static final String GROUP = "bank";
    private static final Layout PRODUCTION = new Layout(List.of("r1", "r2", "r3"), 2);
    private static final Layout STAGING = new Layout(List.of("r1"), 2);

    static final Scenario SCENARIO =
            new Scenario(Procedure.RESTORE, true, List.of(GROUP), PRODUCTION, STAGING, List.of());

    private final Run run;
    private final List<Node> production;
    private final Node copy;

    StagingCopy(Run run) {
        this.run = run;
        this.production = run.site().newNodes(PRODUCTION);
        this.copy = run.site().newNode("r1", STAGING);
    }

    void carryOut() {
        run.startExact(production);
        Path backup = run.site().newPath(GROUP);
        run.operator().succeed(Line.of("backup %s", backup).at(production.get(0), GROUP));
        run.operator().succeed(Line.of("restore %s --voters r1", backup).on(copy));
        run.requireExact(production);

        Node restarting = production.get(0);
        run.stop(List.of(restarting));
        run.start(List.of(restarting, copy));
        // The model fails the test if production lacks a payment that the copy has acknowledged.
        CompletableFuture<Boolean> atCopy =
                run.customers().pay(List.of(copy), GROUP, run.customers().models.get(GROUP)).done();
        long end = System.nanoTime() + TIMEOUT.toNanos();
        do {
            assertThat(end - System.nanoTime())
                    .as("the time left for the copy to stop")
                    .isPositive();
            assertThat(copy.isReady()).as("whether the copy is ready").isFalse();
            run.requireExact(production);
        } while (copy.refusal().isEmpty());

        assertThat(atCopy.join()).as("whether the copy has taken payments").isFalse();
        assertThat(copy.refusal().orElseThrow())
                .contains("another group named bank serves in this cluster", "seeds of its own");
        run.requireExact(production);
    }
}
