package io.ringfence.multijvm.tables;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.tables.MemoLoad.Write;
import io.ringfence.sample.OwnDatabase;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The PostgreSQL with the table of {@link MemoCluster}: its faults, and what must hold in it. */
final class MemoDatabase implements AutoCloseable {
    /** Each transaction of the table starts with the first, so locks in this order are safe. */
    private static final List<String> TABLES =
            List.of("ringfence_table_position", "memos", "memos_history", "copies", "lowest");

    /** Blocks each further transaction of the table. */
    private static final String LOCK = "LOCK " + TABLES.get(0);

    /** A deleted row must not return with the version that it had. */
    private static final String WATCH =
            """
            CREATE TABLE lowest (name text, key text, version bigint, PRIMARY KEY (name, key));
            CREATE TABLE went_back (what text);
            CREATE FUNCTION watch() RETURNS trigger LANGUAGE plpgsql AS $$
            DECLARE
              k text := coalesce(NEW.key, OLD.key);
              v bigint := coalesce((NEW.state->>'version')::bigint,
                                   (OLD.state->>'version')::bigint + 1);
            BEGIN
              INSERT INTO went_back SELECT format('%s %s: %s after %s', name, k, v, version)
              FROM lowest WHERE name = TG_TABLE_NAME AND key = k AND version > v;
              INSERT INTO lowest VALUES (TG_TABLE_NAME, k, v)
              ON CONFLICT (name, key) DO UPDATE SET version = v;
              RETURN NULL;
            END $$;
            CREATE TRIGGER watch AFTER INSERT OR UPDATE OR DELETE ON memos
              FOR EACH ROW EXECUTE FUNCTION watch();
            CREATE TRIGGER watch AFTER INSERT OR UPDATE OR DELETE ON copies
              FOR EACH ROW EXECUTE FUNCTION watch()
            """;

    /** Even a row that marks a gap starts from the state that the table had. */
    private static final String UNCHAINED =
            """
            SELECT h::text FROM (
              SELECT *, lag(after) OVER byKey AS previous, lead(id) OVER byKey AS next
              FROM memos_history WHERE coalesce(before, after) IS NOT NULL
              WINDOW byKey AS (PARTITION BY key ORDER BY id)
            ) h FULL JOIN memos m ON m.key = h.key
            WHERE before->'version' IS DISTINCT FROM previous->'version'
              OR next IS NULL AND after->'version' IS DISTINCT FROM m.state->'version'
            """;

    private static final String DECISIONS =
            """
            SELECT concat_ws(' ', metadata->>'write', coalesce(before->>'version', '0'),
              coalesce(after->>'version', '0'), gap::int)
            FROM memos_history WHERE command IS NOT NULL
            """;

    private static final String GAPS =
            """
            SELECT concat_ws(' ', metadata->>'partition', metadata->>'partitions',
              (extract(epoch FROM (metadata->>'since')::timestamptz) * 1000)::bigint,
              (extract(epoch FROM time) * 1000)::bigint)
            FROM memos_history WHERE key IS NULL AND metadata->>'since' IS NOT NULL
            """;

    private final OwnDatabase server;
    private final Login admin;
    private final Login login;

    MemoDatabase(Path directory) throws InterruptedException {
        server = new OwnDatabase(directory);
        admin = Login.to(directory);
        admin.run("CREATE DATABASE reports");
        String url = admin.url().replace("/ringfence", "/reports");
        login = new Login(url, admin.user(), admin.password());
        login.run("CREATE TABLE copies (key text PRIMARY KEY, state jsonb)");
    }

    Login login() {
        return login;
    }

    /** From now on, records each row that goes back in time. */
    void watch() {
        login.run(WATCH);
    }

    /** Lets each row go back once. */
    void expectRestore() {
        login.run("TRUNCATE lowest");
    }

    /** Ends all connections, and refuses new ones while the work runs. */
    void down(Runnable work) {
        // The lock also keeps out a connection that was just starting.
        login.during(
                LOCK + "; SET LOCAL application_name = 'outage'",
                () -> {
                    admin.run(
                            "ALTER DATABASE reports ALLOW_CONNECTIONS false",
                            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname ="
                                    + " 'reports' AND application_name <> 'outage'");
                    work.run();
                });
        admin.run("ALTER DATABASE reports ALLOW_CONNECTIONS true");
    }

    void locked(Runnable work) {
        login.during(LOCK, work);
    }

    long waitingForLocks() {
        return Long.parseLong(
                admin.column("SELECT count(*) FROM pg_locks WHERE NOT granted").get(0));
    }

    /** While the work runs, a refill gets through its sweep, and then fails with that text. */
    void refusingRefills(String text, Runnable work) {
        String add =
                """
                CREATE FUNCTION %1$s() RETURNS trigger LANGUAGE plpgsql AS
                  'BEGIN RAISE disk_full USING MESSAGE = ''%1$s''; END';
                CREATE TRIGGER refills AFTER INSERT OR UPDATE ON memos
                  FOR EACH ROW WHEN (NEW.changed_at IS NULL) EXECUTE FUNCTION %1$s()
                """;
        login.run(add.formatted(text));
        work.run();
        login.run("DROP FUNCTION " + text + " CASCADE");
    }

    /** Undoes what is written during the work. No connection ends, so nothing warns a leader. */
    void rollBack(Runnable work) {
        atOnce("CREATE TABLE saved_%1$s AS TABLE %1$s");
        work.run();
        atOnce(
                "TRUNCATE %1$s; INSERT INTO %1$s OVERRIDING SYSTEM VALUE TABLE saved_%1$s;"
                        + " DROP TABLE saved_%1$s");
    }

    /** Runs the statements for each table, in one transaction and without triggers. */
    private void atOnce(String statements) {
        List<String> all = TABLES.stream().map(statements::formatted).toList();
        login.run(
                "BEGIN; SET LOCAL session_replication_role = replica; " + LOCK,
                String.join("; ", all),
                "COMMIT");
    }

    List<String> everything() {
        return TABLES.stream()
                .flatMap(t -> login.column("SELECT t::text FROM " + t + " t ORDER BY 1").stream())
                .toList();
    }

    SortedMap<String, Long> versions(String table) {
        SortedMap<String, Long> all = new TreeMap<>();
        for (String row : login.column("SELECT key || ' ' || (state->>'version') FROM " + table)) {
            String[] words = row.split(" ", -1);
            all.put(words[0], Long.parseLong(words[1]));
        }
        return all;
    }

    long count(String rows) {
        return Long.parseLong(login.column("SELECT count(*) FROM " + rows).get(0));
    }

    void checkHistory(List<Write> writes) {
        assertThat(login.column("TABLE went_back")).as("rows that went back in time").isEmpty();
        assertThat(login.column(UNCHAINED)).as("rows that break a history's chain").isEmpty();
        Map<Long, List<long[]>> decisions = numbers(DECISIONS).collect(groupingBy(row -> row[0]));
        List<long[]> gaps = numbers(GAPS).toList();
        for (Write write : writes) {
            List<long[]> rows = decisions.getOrDefault(write.number(), List.of());
            if (rows.isEmpty() && gaps.stream().anyMatch(gap -> covers(gap, write))) continue;
            assertThat(rows).as("the rows of %s, which no gap covers", write).hasSize(1);
            long[] row = rows.get(0);
            boolean marked = row[3] == 1;
            if (write.before() == write.after()) {
                assertThat(new long[] {row[1], row[2]}).as("copies for %s", write).containsOnly(0);
                continue;
            }
            assertThat(row[2]).as("the state after %s", write).isEqualTo(write.after());
            if (!marked) {
                assertThat(row[1]).as("the state before %s", write).isEqualTo(write.before());
            }
        }
    }

    private static boolean covers(long[] gap, Write write) {
        return gap[0] == write.partition()
                && gap[1] == write.partitions()
                && gap[2] <= write.millis()
                && write.millis() <= gap[3];
    }

    private Stream<long[]> numbers(String query) {
        return login.column(query).stream()
                .map(row -> Stream.of(row.split(" ", -1)).mapToLong(Long::parseLong).toArray());
    }

    @Override
    public void close() {
        server.close();
    }
}
