package io.ringfence.persistence.internal.timeline;

import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.journal.PropertiesFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Mark} of each replica of a node, in memory and in its data directory. A process knows
 * all that it acknowledged. The file has that after a clean stop, and otherwise a lower bound. The
 * caller holds the directory's lock. Thread-safe.
 */
public final class Acknowledgements implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Acknowledgements.class);
    private static final String FILE = "acknowledged.properties";

    private final PropertiesFile file;

    /** By persistence id. */
    private final Map<String, Mark> known = new ConcurrentHashMap<>();

    private volatile Map<String, Mark> stored;
    private volatile boolean closed;

    /** Where replicas may respond without a further write of the file. */
    private Optional<Timeline> inUse = Optional.empty();

    private boolean failing;

    /**
     * @throws StartupException if the file is damaged
     */
    public Acknowledgements(Path directory) {
        file = new PropertiesFile(directory.resolve(FILE));
        Properties read = file.read().orElseGet(Properties::new);
        try {
            for (String id : read.stringPropertyNames()) {
                known.put(id, Mark.parse(read.getProperty(id)));
            }
        } catch (IllegalArgumentException e) {
            throw new StartupException(file.path() + " is damaged: delete it", e);
        }
        stored = Map.copyOf(known);
    }

    Optional<Mark> of(String persistenceId) {
        return Optional.ofNullable(known.get(persistenceId));
    }

    /**
     * Called before a response is sent. Blocks only if the file would not be true afterwards.
     *
     * @return false if the response must not be sent, because the last mark was written
     * @throws StartupException if the file can be neither written nor deleted
     */
    boolean advance(String persistenceId, Mark mark) {
        known.put(persistenceId, mark);
        Mark durable = stored.get(persistenceId);
        if (durable == null || !durable.covers(mark)) startToUse(mark.timeline());
        return !closed;
    }

    private synchronized void startToUse(Timeline timeline) {
        if (closed) return;
        inUse = Optional.of(timeline);
        writeOrDelete();
    }

    /** Returns when the file no longer has the earlier mark. Throws like {@link #advance}. */
    synchronized void replace(String persistenceId, Mark mark) {
        known.put(persistenceId, mark);
        writeOrDelete();
    }

    /** Raises the lower bounds in the file. Blocks, and logs a failure. */
    public synchronized void flush() {
        try {
            write();
        } catch (StartupException e) {
            warn(e);
        }
    }

    /** On a full disk, no file is better than a wrong one: the stamps in the database remain. */
    private void writeOrDelete() {
        try {
            write();
        } catch (StartupException e) {
            warn(e);
            file.delete();
            stored = storable();
        }
    }

    private void warn(StartupException e) {
        if (!failing) LOG.warn("the acknowledged writes are not recorded: {}", e.getMessage());
        failing = true;
    }

    private void write() {
        Map<String, Mark> marks = storable();
        if (marks.equals(stored) && !failing) return;
        Map<String, String> texts = new HashMap<>();
        marks.forEach((id, mark) -> texts.put(id, mark.text()));
        file.write(texts);
        stored = marks;
        failing = false;
    }

    private Map<String, Mark> storable() {
        Map<String, Mark> marks = new HashMap<>(known);
        marks.replaceAll(
                (id, mark) ->
                        inUse.filter(mark.timeline()::equals).isPresent()
                                ? mark.incomplete()
                                : mark);
        return marks;
    }

    /** Ends all responses, and writes the complete marks. */
    @Override
    public synchronized void close() {
        closed = true;
        inUse = Optional.empty();
        flush();
    }
}
