package io.ringfence.persistence.internal.journal;

import static io.ringfence.persistence.internal.jdbc.ForeignTables.quoted;

import akka.persistence.PersistentRepr;
import akka.persistence.jdbc.config.EventJournalTableColumnNames;
import akka.persistence.jdbc.config.EventJournalTableConfiguration;
import io.ringfence.persistence.internal.jdbc.ForeignTables;
import java.nio.ByteBuffer;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.postgresql.util.ByteBufferByteStreamWriter;

/**
 * Inserts rows into the plugin's event table with one statement, and therefore atomically. Omitted
 * columns default to the values that the plugin would write.
 */
public final class JournalInsert {
    /** Larger writes go to the plugin, because the server caches a plan for each row count. */
    public static final int ROWS_MAX = 32;

    /** An event and its serialized form. Do not modify the payload. */
    public record Row(PersistentRepr event, int serializer, String manifest, byte[] payload) {}

    private static final int COLUMNS = 9;

    private final String[] statements = new String[ROWS_MAX];
    private final JournalContinuity continuity;

    public JournalInsert(EventJournalTableConfiguration table) {
        continuity = new JournalContinuity(table);
        EventJournalTableColumnNames names = table.columnNames();
        String columns =
                Stream.of(
                                names.deleted(),
                                names.persistenceId(),
                                names.sequenceNumber(),
                                names.writer(),
                                names.writeTimestamp(),
                                names.adapterManifest(),
                                names.eventPayload(),
                                names.eventSerId(),
                                names.eventSerManifest())
                        .map(ForeignTables::quoted)
                        .collect(Collectors.joining(", ", " (", ") VALUES "));
        String begin = "INSERT INTO " + name(table) + columns;
        String row = "(" + String.join(", ", Collections.nCopies(COLUMNS, "?")) + ")";
        for (int rows = 1; rows <= ROWS_MAX; rows++) {
            statements[rows - 1] = begin + String.join(", ", Collections.nCopies(rows, row));
        }
    }

    static String name(EventJournalTableConfiguration table) {
        String schema = table.schemaName().isEmpty() ? "" : quoted(table.schemaName().get()) + ".";
        return schema + quoted(table.tableName());
    }

    /** Returns when the server has confirmed that all rows are durable. */
    public void write(KeptConnection connection, List<Row> rows) throws SQLException {
        PreparedStatement insert = connection.prepared(statements[rows.size() - 1]);
        continuity.require(insert, rows);
        int column = 0;
        for (Row row : rows) {
            PersistentRepr event = row.event();
            insert.setBoolean(++column, event.deleted());
            insert.setString(++column, event.persistenceId());
            insert.setLong(++column, event.sequenceNr());
            insert.setString(++column, event.writerUuid());
            insert.setLong(++column, event.timestamp());
            insert.setString(++column, event.manifest());
            // A byte array would be copied by the driver.
            insert.setObject(
                    ++column, new ByteBufferByteStreamWriter(ByteBuffer.wrap(row.payload())));
            insert.setInt(++column, row.serializer());
            insert.setString(++column, row.manifest());
        }
        insert.executeUpdate();
        // The statement is cached, and must not retain the payloads.
        insert.clearParameters();
    }
}
