package io.ringfence.internal.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Parses the subset of server-sent events that nodes use. Only one thread may read the stream. Any
 * thread may close it, which unblocks the reader. A truncated event is discarded.
 */
public final class EventStream implements AutoCloseable {
    /** A node sends a heartbeat every 10 s by default, and at least every 30 s. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(40);

    /** Data that has already arrived is read even with a zero timeout. */
    private static final long READ_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final HttpStream stream;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final List<String> data = new ArrayList<>();
    private OptionalLong id = OptionalLong.empty();
    private String type = "";
    private long readNanos = System.nanoTime();
    private boolean over;

    /**
     * An event, or only a log position.
     *
     * @param data a line for each key that the command changed; none for a position
     */
    public record Event(String type, OptionalLong id, List<String> data) {}

    public EventStream(HttpStream stream) {
        this.stream = stream;
    }

    /** The next event; empty on timeout, or when the stream {@link #isOver}. */
    public Optional<Event> next(Duration within) {
        long now = System.nanoTime();
        long until = Math.max(within.toNanos(), READ_MIN_NANOS) + now;
        while (!over) {
            Optional<String> next = line(until);
            if (next.isEmpty()) return Optional.empty();
            Optional<Event> event = add(next.get());
            if (event.isPresent()) return event;
        }
        return Optional.empty();
    }

    /** Whether the stream has ended for any reason, including an idle timeout. */
    public boolean isOver() {
        return over;
    }

    /** Whether nothing has arrived for that long, not even a heartbeat. */
    boolean isSilentFor(Duration time) {
        return System.nanoTime() - readNanos >= time.toNanos();
    }

    /** Keeps a partial line on timeout. */
    private Optional<String> line(long untilNanos) {
        long idleDeadlineNanos = readNanos + IDLE_TIMEOUT.toNanos();
        stream.readUntil(untilNanos - idleDeadlineNanos < 0 ? untilNanos : idleDeadlineNanos);
        try {
            for (int next = stream.read(); next != '\n'; next = stream.read()) {
                over = next < 0;
                if (over) return Optional.empty();
                line.write(next);
            }
        } catch (SocketTimeoutException e) {
            over = idleDeadlineNanos - System.nanoTime() <= 0;
            return Optional.empty();
        } catch (IOException e) {
            over = true;
            return Optional.empty();
        }
        readNanos = System.nanoTime();
        String text = line.toString(StandardCharsets.UTF_8);
        line.reset();
        return Optional.of(text);
    }

    private Optional<Event> add(String field) {
        int colon = field.indexOf(": ");
        if (colon > 0) {
            String value = field.substring(colon + 2);
            switch (field.substring(0, colon)) {
                case "id" -> id = OptionalLong.of(Long.parseLong(value));
                case "event" -> type = value;
                case "data" -> data.add(value);
                default -> {
                    // Other fields are for browsers.
                }
            }
        }
        boolean complete = field.isEmpty() && (id.isPresent() || !data.isEmpty());
        if (!complete) return Optional.empty();
        Event event = new Event(type, id, List.copyOf(data));
        id = OptionalLong.empty();
        type = "";
        data.clear();
        return Optional.of(event);
    }

    @Override
    public void close() {
        stream.close();
    }
}
