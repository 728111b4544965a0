package io.ringfence.api.internal.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringfence.api.internal.values.ValueText;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.TypeComparison;
import io.ringfence.protocol.internal.types.TypeGraph;
import io.ringfence.protocol.internal.types.TypeGraph.Form;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * A record that is, or was, the only type of some commands or events. A group stores it without its
 * name also after it has joined a sealed type, so that all releases read it (ADR 0080). Only a
 * service without a replica, which does not know the group's past, sends it with its name.
 *
 * @param joined whether it is a subtype in this release
 */
record OriginalRecord(String name, Set<String> fields, boolean joined) {
    /** By their places in the shape, which is the release's own as a group would activate it. */
    static Map<String, OriginalRecord> in(TypeGraph graph, TypeShape active) {
        Map<String, OriginalRecord> all = new HashMap<>();
        for (Map.Entry<String, String> place : graph.commandsAndEvents().entrySet()) {
            String type = place.getValue();
            String name = TypeGraph.simpleName(type);
            boolean joined = graph.is(type, Form.CHOICE);
            if (joined) {
                name = TypeComparison.original(active, place.getKey()).orElse("");
                type = graph.types().get(type).members().getOrDefault(name, "");
            }
            if (!graph.is(type, Form.RECORD)) continue;
            Set<String> fields = Set.copyOf(graph.types().get(type).members().keySet());
            all.put(place.getKey(), new OriginalRecord(name, fields, joined));
        }
        return Map.copyOf(all);
    }

    /** The group's JSON for that of this release's types. */
    byte[] stored(byte[] json) {
        return joined && firstName(json).equals(name) ? unwrapped(json) : json;
    }

    /** The JSON of this release's types for that of any release. */
    byte[] declared(byte[] json) {
        String first = firstName(json);
        if (first.isEmpty() || fields.contains(first)) return joined ? wrapped(json) : json;
        if (joined || !Character.isUpperCase(first.charAt(0)) || !wraps(first, json)) return json;
        if (first.equals(name)) return unwrapped(json);
        // A class that ignores unknown fields would take another subtype for a blank record.
        throw AwaitsUpgrade.ofUnknown("the kind " + ValueText.of(first) + " beside " + name, null);
    }

    /** Empty for an object without fields, and for any other value. */
    private static String firstName(byte[] json) {
        if (json.length < 2 || json[0] != '{' || json[1] != '"') return "";
        int end = 2;
        while (end < json.length && json[end] != '"') end++;
        return new String(json, 2, end - 2, UTF_8);
    }

    private static boolean wraps(String first, byte[] json) {
        int value = head(first).length;
        return value < json.length && json[value] == '{';
    }

    private byte[] wrapped(byte[] json) {
        byte[] head = head(name);
        return ByteBuffer.allocate(head.length + json.length + 1)
                .put(head)
                .put(json)
                .put((byte) '}')
                .array();
    }

    private byte[] unwrapped(byte[] json) {
        return Arrays.copyOfRange(json, head(name).length, json.length - 1);
    }

    private static byte[] head(String subtype) {
        return ("{\"" + subtype + "\":").getBytes(UTF_8);
    }
}
