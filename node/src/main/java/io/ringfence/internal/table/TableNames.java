package io.ringfence.internal.table;

import io.ringfence.fence.internal.SearchPath;
import io.ringfence.fence.internal.SearchPath.Owner;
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
                        return ownerOf(owners(sql, table, name), claim, states);
                    }

                    @Override
                    public boolean hasOthers(Connection same, String table) throws SQLException {
                        String query = "SELECT FROM " + table + " WHERE position ->> 'owner' = ?";
                        return !Sql.query(same, row -> true, query, claim.owner()).isEmpty();
                    }
                };
        return of(sql, name, states, rows);
    }

    /** For a reader, which gets the table that its queries see. */
    static TableNames of(Connection sql, String name) throws SQLException {
        SearchPath states = SearchPath.of(sql, name);
        SearchPath.Rows rows =
                table -> {
                    boolean hidden = states.found().indexOf(beside(table, states)) > 0;
                    return hidden || owners(sql, table, name).isEmpty() ? Owner.OTHER : Owner.THIS;
                };
        return of(sql, name, states, rows);
    }

    private static TableNames of(
            Connection sql, String name, SearchPath states, SearchPath.Rows rows)
            throws SQLException {
        SearchPath all = SearchPath.of(sql, TablePositions.TABLE);
        String positions = all.locate(sql, TablePositions.row(name, 0), rows);
        String table = states.found().stream().findFirst().orElse(states.own());
        if (!table.equals(states.own()) && !isFollowed(sql, name, states, all, positions, rows)) {
            table = states.own();
        }
        SearchPath history = SearchPath.of(sql, name + TableDefinition.HISTORY);
        String former = beside(table, history);
        boolean stays = !history.hasOwn() && history.found().contains(former);
        return new TableNames(table, stays ? former : history.own(), positions);
    }

    /** Whether the first table of that name, which is in a later schema, is this service's. */
    private static boolean isFollowed(
            Connection sql,
            String name,
            SearchPath states,
            SearchPath all,
            String positions,
            SearchPath.Rows rows)
            throws SQLException {
        if (!states.mayCreate()) return true;
        if (!all.found().contains(positions) || owners(sql, positions, name).isEmpty())
            return false;
        String table = states.found().get(0);
        String itsPositions = beside(table, all);
        if (itsPositions.equals(positions)) return true;
        // Either an earlier build has found the table there, or the service's own one was dropped.
        return !Sql.hasColumn(sql, positions, "created_in")
                && Sql.hasColumn(sql, table, "unreadable")
                && (!all.found().contains(itsPositions)
                        || owners(sql, itsPositions, name).isEmpty());
    }

    /** A restored group has a new id, and a position has no owner until its partition takes it. */
    private static Owner ownerOf(
            List<Optional<String>> owners, TableClaim claim, SearchPath states) {
        if (owners.isEmpty()) return Owner.UNKNOWN;
        if (owners.contains(Optional.of(claim.owner()))) return Owner.THIS;
        boolean open = owners.contains(Optional.empty()) || !claim.origin().equals(EntryId.ZERO);
        return open && !states.found().isEmpty() ? Owner.UNKNOWN : Owner.OTHER;
    }

    static List<Optional<String>> owners(Connection sql, String positions, String name)
            throws SQLException {
        String query = "SELECT position ->> 'owner' FROM " + positions + " WHERE table_name = ?";
        return Sql.query(sql, row -> Optional.ofNullable(row.getString(1)), query, name);
    }

    /** The name of the wanted table in that table's schema. Only a schema's name may have a dot. */
    private static String beside(String table, SearchPath wanted) {
        String own = wanted.own();
        return table.substring(0, table.lastIndexOf('.')) + own.substring(own.lastIndexOf('.'));
    }
}
