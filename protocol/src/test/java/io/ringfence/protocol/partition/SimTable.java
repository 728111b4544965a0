package io.ringfence.protocol.partition;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The placement table with its real rules. It stands for a group, which the simulation of groups
 * shows to be linearizable: requests are lost or late, and each node's own copy may be stale.
 */
final class SimTable {
    private static final long TIMEOUT_MILLIS = 2_000;

    private final SimWorld world;
    private final List<Placement> history = new ArrayList<>(List.of(Placement.EMPTY));

    /** The table has no majority until then. */
    long downUntilMillis;

    SimTable(SimWorld world) {
        this.world = world;
    }

    Placement now() {
        return history.get(history.size() - 1);
    }

    /** What a node may find after a restart, before its replica of the table has caught up. */
    Placement firstRows() {
        return history.stream()
                .filter(table -> !table.rows().isEmpty())
                .findFirst()
                .orElse(Placement.EMPTY);
    }

    Placement anyEarlier() {
        return world.any(history);
    }

    boolean serves() {
        return world.nowMillis >= downUntilMillis;
    }

    void apply(PlacementChange change) {
        Placement next = now().after(change);
        if (next.revision() == now().revision()) return;
        history.add(next);
        world.count(change.getClass().getSimpleName());
    }

    /** The outcome is empty after a timeout, and the change may still be made after that. */
    void submit(SimHost from, PlacementChange change, Consumer<Optional<Placement>> outcome) {
        Consumer<Optional<Placement>> once = from.once(TIMEOUT_MILLIS, outcome);
        world.after(
                delay(),
                () -> {
                    if (!serves() || from.isolated) return;
                    apply(change);
                    Placement result = now();
                    world.after(delay(), () -> once.accept(Optional.of(result)));
                });
    }

    private long delay() {
        boolean late = world.lossPercent > 0 && world.chance.nextInt(10) == 0;
        return 5L + world.chance.nextInt(late ? 4_000 : 20);
    }
}
