package io.ringfence.internal.replica.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.persistence.internal.codec.EntryCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the objects of a leader's log and its replica's, as a JVM below 32 GB lays them out. */
class LogMemoryTest {
    private static final long LOG_BYTES = 32 << 20;
    private static final int ENTRIES_MAX = 30_000;

    /** Commands of 961 bytes are the smallest that are not packed, and so cost the most. */
    @ParameterizedTest
    @ValueSource(ints = {100, 961, 10_000})
    void bothLogsTogetherTakeNoMoreHeapThanTheBudgetAssumes(int commandBytes)
            throws IllegalAccessException {
        Log leader = Log.EMPTY;
        Log replica = Log.EMPTY;
        while (leader.sizeBytes() < LOG_BYTES && leader.size() < ENTRIES_MAX) {
            Content command = new Content.Command(Payload.wrap(new byte[commandBytes]));
            Entry entry = Entry.of(EntryId.of(1, leader.size() + 1L), 1, command);
            leader = leader.append(List.of(entry));
            EntryCodec.encode(entry);
            replica = replica.append(List.of(entry));
        }
        assertThat(100 * heapBytes(leader, replica) / leader.sizeBytes())
                .isBetween(80L, (long) LogBudget.HEAP_PERCENT);
    }

    private static long heapBytes(Object... roots) throws IllegalAccessException {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> open = new ArrayDeque<>(List.of(roots));
        long bytes = 0;
        while (!open.isEmpty()) {
            Object each = open.pop();
            if (!seen.add(each)) continue;
            long own = each.getClass().isArray() ? arrayBytes(each, open) : objectBytes(each, open);
            bytes += (own + 7) / 8 * 8;
        }
        return bytes;
    }

    private static long arrayBytes(Object array, Deque<Object> open) {
        if (array instanceof Object[] elements) {
            for (Object element : elements) if (element != null) open.push(element);
        }
        return 16 + (long) Array.getLength(array) * bytes(array.getClass().getComponentType());
    }

    private static long objectBytes(Object object, Deque<Object> open)
            throws IllegalAccessException {
        long bytes = 12;
        for (Field field : object.getClass().getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers())) continue;
            bytes += bytes(field.getType());
            if (field.getType().isPrimitive() || !field.trySetAccessible()) continue;
            if (field.get(object) != null) open.push(field.get(object));
        }
        return bytes;
    }

    private static int bytes(Class<?> type) {
        if (type == byte.class || type == boolean.class) return 1;
        return type == long.class ? 8 : 4;
    }
}
