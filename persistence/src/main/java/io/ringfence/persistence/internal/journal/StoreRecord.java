package io.ringfence.persistence.internal.journal;

import io.ringfence.persistence.Database;
import io.ringfence.persistence.StartupException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * The file in which a data directory records the location of its journal, so that a node does not
 * mistake a wrong database for a first start ({@code docs/adr/0052}). The caller holds the
 * directory's lock.
 *
 * <p>A directory without the file is from an earlier release, or its operator has moved the data.
 * Such a directory accepts any store that has data of its replica.
 */
public final class StoreRecord {
    private static final String FILE = "store.properties";
    private static final String KIND = "kind";
    private static final String NONE = "none";
    private static final String EMBEDDED = "embedded";
    private static final String EXTERNAL = "external";
    private static final String ADDRESS = "address";
    private static final String SCHEMA = "schema";
    private static final String CREATED = "tables-created";

    private static final String SET_URL = "--jdbc-url (RINGFENCE_JDBC_URL, withDatabase)";

    private final Path directory;
    private final Path postgres;

    /** {@code postgres} is the directory of the embedded database, which need not exist. */
    public StoreRecord(Path directory, Path postgres) {
        this.directory = directory;
        this.postgres = postgres;
    }

    /** Records that the directory is new, and accepts any store. */
    public void recordNone() {
        write(record(NONE));
    }

    /** Records the embedded database. Called before the replica writes there. */
    public void recordEmbedded() {
        write(record(EMBEDDED));
    }

    /** Records the database, whose tables exist. Called before the replica writes there. */
    public void record(Database database) {
        StoreIdentity found = StoreIdentity.of(database);
        Properties record = record(EXTERNAL);
        record.setProperty(ADDRESS, database.address());
        record.setProperty(SCHEMA, found.schema());
        record.setProperty(CREATED, found.tablesCreated().orElseThrow());
        write(record);
    }

    /**
     * Returns if the node may use its embedded database, or create it.
     *
     * @throws StartupException if the journal is elsewhere; the message gives the remedy
     */
    public void checkEmbedded() {
        Optional<Properties> record = read();
        if (is(record, NONE)) return;
        if (is(record, EXTERNAL)) {
            throw rejection(
                    "has its journal in " + place(record.get()) + ", but no database is configured",
                    "Name that database with " + SET_URL);
        }
        if (Files.exists(postgres)) return;
        if (record.isPresent()) {
            throw rejection("has lost its embedded database", "Put " + postgres + " back");
        }
        throw rejection(
                "was used before, but has no embedded database, and no other is configured",
                "Name its database with " + SET_URL);
    }

    /**
     * Returns if the node may use that database, or create its tables there. The address may
     * change, as long as the tables are the same or a copy of them.
     *
     * @param persistenceIds the ids of the node's replicas
     * @throws StartupException if the journal is elsewhere; the message gives the remedy
     */
    public void check(Database database, List<String> persistenceIds) {
        Optional<Properties> record = read();
        if (is(record, NONE)) return;
        if (is(record, EMBEDDED)) throw embeddedBefore(database, ifMoved());
        StoreIdentity found = StoreIdentity.of(database);
        if (record.isEmpty()) {
            checkUnrecorded(database, found, persistenceIds);
            return;
        }
        if (found.tablesCreated().equals(Optional.of(record.get().getProperty(CREATED, "")))) {
            return;
        }
        String schema = record.get().getProperty(SCHEMA, "");
        throw rejection(
                "has its journal in %s, but %s has %s in its current schema '%s'"
                        .formatted(
                                place(record.get()),
                                database.address(),
                                found.tablesCreated().isEmpty() ? "no tables" : "other tables",
                                found.schema()),
                (schema.equals(found.schema()) ? "Correct the JDBC URL" : select(schema))
                        + ifMoved());
    }

    private void checkUnrecorded(Database database, StoreIdentity found, List<String> ids) {
        List<String> schemas = StoreIdentity.schemasWith(database, ids);
        if (schemas.contains(found.schema())) return;
        if (Files.exists(postgres)) throw embeddedBefore(database, "");
        throw rejection(
                "was used before, but %s has no data of its replica in the current schema '%s'"
                        .formatted(database.address(), found.schema()),
                schemas.isEmpty() ? "Correct the JDBC URL" : select(schemas.get(0)));
    }

    private StartupException embeddedBefore(Database database, String more) {
        return rejection(
                "has its journal in the embedded database, but %s is configured"
                        .formatted(database.address()),
                "Start without " + SET_URL + more);
    }

    private String ifMoved() {
        return ". If you have moved the journal there, delete " + directory.resolve(FILE);
    }

    private static String select(String schema) {
        return "Put the schema '%s' first in the user's search_path, or name it as currentSchema in"
                        .formatted(schema)
                + " the JDBC URL";
    }

    private static String place(Properties record) {
        return "the schema '%s' of %s"
                .formatted(record.getProperty(SCHEMA), record.getProperty(ADDRESS));
    }

    private StartupException rejection(String finding, String advice) {
        return new StartupException(
                ("data directory %s %s. %s. To start this node without any of its replicas, move"
                                + " the directory away, and keep it")
                        .formatted(directory, finding, advice));
    }

    private static boolean is(Optional<Properties> record, String kind) {
        return record.filter(found -> kind.equals(found.getProperty(KIND))).isPresent();
    }

    private static Properties record(String kind) {
        Properties record = new Properties();
        record.setProperty(KIND, kind);
        return record;
    }

    private Optional<Properties> read() {
        Path file = directory.resolve(FILE);
        Optional<Properties> record = new PropertiesFile(file).read();
        if (record.isEmpty() || is(record, NONE) || is(record, EMBEDDED) || is(record, EXTERNAL)) {
            return record;
        }
        throw new StartupException(
                file + " is damaged: delete it, and the node looks for its data in the database");
    }

    private void write(Properties record) {
        new PropertiesFile(directory.resolve(FILE)).write(record);
    }
}
