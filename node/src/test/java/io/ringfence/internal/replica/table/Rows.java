package io.ringfence.internal.replica.table;

import io.ringfence.Group;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.entity.Entity;
import io.ringfence.entity.internal.Kind;
import io.ringfence.internal.replica.context.Groups;
import java.util.Optional;

/** What a release writes to a table of states, without a database. */
public final class Rows {
    private Rows() {}

    /** The layout, and the row of a state that the active release has stored. */
    public static <S> String of(Entity<?, ?, ?, ?> leader, Entity<S, ?, ?, ?> active, S state) {
        var states = Kind.of(active).states();
        RowFormat<?> format = format(leader, active);
        RowFormat.Row<?> row = format.row("key", states.write("id", state, states.last()));
        return format.layout() + " " + row;
    }

    private static <S> RowFormat<S> format(Entity<S, ?, ?, ?> leader, Entity<?, ?, ?, ?> active) {
        var table =
                new TableDefinition<S>(
                        "rows", null, null, Optional.empty(), Optional.empty(), Optional.empty());
        return new RowFormat<>(table, Kind.of(leader), types(leader), types(active).shape());
    }

    private static ReleaseTypes types(Entity<?, ?, ?, ?> kind) {
        return MachineFormats.types(Groups.machine(Group.of("rows", kind)));
    }
}
