package io.ringfence.app.internal.demo;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The output of the demo.
 *
 * @param json whether to print one JSON object per line, with the event's name in {@code event}
 */
public record DemoOutput(PrintStream out, boolean json) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Prints an event: its details in JSON mode, and otherwise the text. */
    void print(String event, Map<String, ?> details, String text) {
        if (!json) {
            out.println(text);
            return;
        }
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("event", event);
        all.putAll(details);
        try {
            out.println(JSON.writeValueAsString(all));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("no JSON for " + event, e);
        }
    }
}
