package io.ringfence.machines;

import java.util.Iterator;
import java.util.Map;
import java.util.function.Function;

/** Compares the records of a snapshot with the parts of a state, one record at a time. */
final class RecordCheck {
    private final Iterator<byte[]> records;

    RecordCheck(Iterator<byte[]> records) {
        this.records = records;
    }

    /** Requires the next records to decode to the entries of the map, in order. */
    <V> void entries(
            String kind, Map<String, V> written, Function<byte[], Map.Entry<String, V>> decoding) {
        for (Map.Entry<String, V> entry : written.entrySet()) {
            if (!records.hasNext() || !decoding.apply(records.next()).equals(entry)) {
                throw differs(kind + " " + entry.getKey());
            }
        }
    }

    /** Requires the next record to decode to the value. */
    <T> void value(String name, T written, Function<byte[], T> decoding) {
        if (!records.hasNext() || !decoding.apply(records.next()).equals(written)) {
            throw differs(name);
        }
    }

    /** Requires that no record is left. */
    void end() {
        if (records.hasNext()) {
            throw new IllegalArgumentException("the snapshot has more records than the state");
        }
    }

    private static IllegalArgumentException differs(String what) {
        return new IllegalArgumentException(what + " is not read back as it was written");
    }
}
