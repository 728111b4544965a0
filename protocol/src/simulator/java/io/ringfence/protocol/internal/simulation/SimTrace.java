package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.MessageLines;
import io.ringfence.protocol.internal.message.Response;
import java.util.function.Consumer;

/** The lines that describe the steps of a simulated group. */
final class SimTrace {
    private Consumer<String> lines;

    /** Turns tracing on for all later steps. */
    void sendTo(Consumer<String> receiver) {
        lines = receiver;
    }

    /** Frequent steps check this first, because describing them would slow down every run. */
    boolean isOn() {
        return lines != null;
    }

    void line(String line) {
        if (lines != null) lines.accept(line);
    }

    /** Describes a message and its sender. */
    static String describe(Message m) {
        String line = MessageLines.message(m);
        if (m instanceof Message.FromLeader f) return line + " from " + f.leader();
        if (m instanceof Response a) return line + " from " + a.from().replica();
        return m instanceof Message.Probe p ? line + " from " + p.asker() : line;
    }
}
