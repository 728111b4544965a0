package io.ringfence.app.internal.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DemoPlanTest {
    private static final int NODES = 9;

    /** Without the check, one plan in 74 would pick one of its HTTP ports for the cluster. */
    private static final int PLANS = 750;

    @Test
    void noPortServesBothHttpAndTheCluster(@TempDir Path directory) {
        // Not the drawn port itself, which a process that starts now may hold open for a moment.
        int amongThoseDrawn = DemoPlan.freeAddresses(1).get(0).port() + 1;
        DemoSettings settings = new DemoSettings(NODES, directory, amongThoseDrawn, List.of());
        for (int plan = 0; plan < PLANS; plan++) {
            List<DemoNode> nodes = DemoPlan.nodes(settings);
            List<Integer> http = nodes.stream().map(node -> node.url().getPort()).toList();
            assertThat(nodes)
                    .map(node -> URI.create(node.seed()).getPort())
                    .hasSize(NODES)
                    .doesNotContainAnyElementsOf(http);
        }
    }
}
