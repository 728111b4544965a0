package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/** Runs the manual's script for one's own PostgreSQL as psql does, which the build lacks. */
final class ErasureScript {
    private static final Path FILE = Path.of("../deploy/after-erasure.sql");
    private static final Pattern SCRIPT =
            Pattern.compile(
                    "\\\\set ON_ERROR_STOP on\n\\\\set tables '(.*?)'\n(.*)", Pattern.DOTALL);

    /** Only the lines within a statement are indented. */
    private static final String END_OF_STATEMENT = ";\n(?! |END)";

    private ErasureScript() {}

    static void run(DataSource database) throws IOException, SQLException {
        try (Connection sql = database.getConnection()) {
            run(sql);
        }
    }

    static void run(Connection sql) throws IOException, SQLException {
        Matcher found = SCRIPT.matcher(Files.readString(FILE));
        assertThat(found.find()).as("the script names its tables").isTrue();
        String tables = found.group(1);
        String script =
                found.group(2).replace(":'tables'", "'" + tables + "'").replace(":tables", tables);
        try (Statement statement = sql.createStatement()) {
            for (String each : script.split(END_OF_STATEMENT, -1)) statement.execute(each);
        }
    }
}
