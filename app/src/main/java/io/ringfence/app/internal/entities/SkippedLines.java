package io.ringfence.app.internal.entities;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Input;
import io.ringfence.app.internal.support.JsonFile;
import io.ringfence.app.internal.support.Table;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/**
 * Names and saves the lines of an import whose entities have changed or gone since the export. A
 * repeated import cannot find them again, because it also skips the lines that were applied before
 * a later write.
 */
final class SkippedLines implements AutoCloseable {
    /** Applies only if all lines are saved. */
    private static final int NAMED_MAX = 20;

    private final PrintStream err;
    private final String file;
    private final OutputStream saved;
    private long count;

    /** The file may be null. It must be new, because an existing one may be the import's own. */
    SkippedLines(PrintStream err, String file) {
        this.err = err;
        this.file = file;
        try {
            this.saved =
                    file == null
                            ? OutputStream.nullOutputStream()
                            : Files.newOutputStream(
                                    Input.path(file), StandardOpenOption.CREATE_NEW);
        } catch (FileAlreadyExistsException e) {
            throw new CommandFailure(Exit.USAGE, file + " exists: give --skipped a new file");
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    /** Takes a line, and the item of the response that says why it was skipped. */
    void add(JsonFile.Value line, JsonNode why) {
        count++;
        if (file == null || count <= NAMED_MAX) {
            err.println(
                    "skipped %s: %s %s"
                            .formatted(
                                    line.place(),
                                    Table.plain(why.path("key").toString()),
                                    why.path("exists").asBoolean()
                                            ? "has changed since the export"
                                            : "does not exist"));
        }
        try {
            saved.write(line.json());
            saved.write('\n');
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    long count() {
        return count;
    }

    /** Continues the summary of the import. */
    String summary() {
        return count == 0
                ? ""
                : ", and skipped %,d %s".formatted(count, count == 1 ? "line" : "lines");
    }

    String advice() {
        return "the skipped lines are "
                + (file == null ? "named above" : "in " + file)
                + ". Export the changed entities again, and repeat the correction where it is still"
                + " needed. An import without --replace creates the missing entities, and --force"
                + " also overwrites later writes";
    }

    private CommandFailure unwritable(IOException e) {
        return new CommandFailure(Exit.REJECTED, file + " cannot be written: " + e);
    }

    @Override
    public void close() {
        try {
            saved.close();
        } catch (IOException e) {
            throw unwritable(e);
        }
    }
}
