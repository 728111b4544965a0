package io.ringfence.internal.replica.table;

import io.ringfence.fence.internal.SearchPath;
import io.ringfence.fence.internal.SearchPath.Owner;
import io.ringfence.fence.internal.Sql;
import io.ringfence.protocol.EntryId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Where a table of states, its history and its positions are, or are to be created: in the default
 * schema, unless an earlier build has used a later one (ADR 0082). The names are qualified, and
 * quoted for a statement.
 */
record TableNames(String states, String decisions, String positions) {
    /** For a leader, which tells its positions from those of another service by their owner. */
    static TableNames of(Connection sql, String name, TableClaim claim) throws SQLException {
        SearchPath states = SearchPath.of(sql, name);
        var rows =
                new SearchPath.Rows() {
                    @Override
                    public Owner owner(String table) throws SQLException {
                        Owner owner = ownerOf(owners(sql, table, name), claim, states);
                        boolean doubtful = owner == Owner.OTHER && mayDescribe(sql, table, states);
                        return doubtful ? Owner.UNKNOWN : owner;
                    }

                    @Override
                    public boolean hasOthers(Connection same, String table) throws SQLException {
                        String query = "SELECT FROM " + table + " WHERE position ->> 'owner' = ?";
                        return Sql.finds(same, query, claim.group().owner());
                    }
                };
        return locate(sql, name, rows);
    }

    /** For a reader, which gets the table that its queries see. */
    static TableNames of(Connection sql, String name) throws SQLException {
        SearchPath states = SearchPath.of(sql, name);
        SearchPath.Rows rows =
                table -> {
                    boolean hidden = states.found().indexOf(beside(table, states.own())) > 0;
                    return hidden || owners(sql, table, name).isEmpty() ? Owner.OTHER : Owner.THIS;
                };
        return locate(sql, name, rows);
    }

    private static TableNames locate(Connection sql, String name, SearchPath.Rows rows)
            throws SQLException {
        SearchPath all = SearchPath.of(sql, TablePositions.TABLE);
        String positions = all.locate(sql, TablePositions.row(name, 0), rows);
        boolean followed =
                all.found().contains(positions) && !owners(sql, positions, name).isEmpty();
        // Read after the positions, which another partition may just have created with the table.
        SearchPath states = SearchPath.of(sql, name);
        String table = states.found().stream().findFirst().orElse(states.own());
        if (!table.equals(states.own())
                && states.mayCreate()
                && !(followed && isAdopted(sql, name, table, positions))) {
            table = states.own();
        }
        SearchPath history = SearchPath.of(sql, name + TableDefinition.HISTORY);
        String former = beside(table, history.own());
        boolean stays = !history.hasOwn() && history.found().contains(former);
        return new TableNames(table, stays ? former : history.own(), positions);
    }

    /**
     * Whether this service's positions are those of that table in a later schema. They are not if
     * the service's own table was dropped.
     */
    private static boolean isAdopted(Connection sql, String name, String table, String positions)
            throws SQLException {
        if (!Sql.hasColumn(sql, table, "unreadable")) return false;
        String itsPositions = beside(table, positions);
        if (itsPositions.equals(positions)) return true;
        return !Sql.hasColumn(sql, positions, "created_in")
                && (!Sql.exists(sql, itsPositions) || owners(sql, itsPositions, name).isEmpty());
    }

    /** A restored group has a new id, and a position has no owner until its partition takes it. */
    private static Owner ownerOf(
            List<Optional<String>> owners, TableClaim claim, SearchPath states) {
        if (owners.isEmpty()) return Owner.UNKNOWN;
        if (owners.contains(Optional.of(claim.group().owner()))) return Owner.THIS;
        if (owners.contains(Optional.empty())) return Owner.UNKNOWN;
        boolean restored = !claim.group().origin().equals(EntryId.ZERO);
        return restored && !states.found().isEmpty() ? Owner.UNKNOWN : Owner.OTHER;
    }

    /** Another group's positions may be those of the rows in this service's own table. */
    private static boolean mayDescribe(Connection sql, String positions, SearchPath states)
            throws SQLException {
        return states.hasOwn()
                && !states.found().contains(beside(positions, states.own()))
                && Sql.finds(sql, "SELECT FROM " + states.own());
    }

    static List<Optional<String>> owners(Connection sql, String positions, String name)
            throws SQLException {
        String query = "SELECT position ->> 'owner' FROM " + positions + " WHERE table_name = ?";
        return Sql.query(sql, row -> Optional.ofNullable(row.getString(1)), query, name);
    }

    /** The name of the wanted table in that table's schema. Only a schema's name may have a dot. */
    private static String beside(String table, String wanted) {
        return table.substring(0, table.lastIndexOf('.'))
                + wanted.substring(wanted.lastIndexOf('.'));
    }
}
