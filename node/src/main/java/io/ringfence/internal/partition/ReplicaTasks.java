package io.ringfence.internal.partition;

import io.ringfence.GroupHandle;
import io.ringfence.Registration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The outbox handlers that each replica of a node gets while it runs. Thread-safe. */
final class ReplicaTasks<C, R> {
    private final Map<Object, Function<GroupHandle<C, R>, Registration>> tasks =
            new LinkedHashMap<>();
    private final Map<GroupHandle<C, R>, Map<Object, Registration>> replicas = new HashMap<>();

    synchronized Registration add(Function<GroupHandle<C, R>, Registration> registering) {
        Object task = new Object();
        tasks.put(task, registering);
        replicas.forEach((handle, own) -> own.put(task, registering.apply(handle)));
        return () -> remove(task);
    }

    private synchronized void remove(Object task) {
        tasks.remove(task);
        for (Map<Object, Registration> own : replicas.values()) {
            Optional.ofNullable(own.remove(task)).ifPresent(Registration::close);
        }
    }

    /** The registration of the courier is closed together with those of the tasks. */
    synchronized void started(GroupHandle<C, R> handle, Registration courier) {
        Map<Object, Registration> own = new HashMap<>(Map.of(courier, courier));
        tasks.forEach((task, registering) -> own.put(task, registering.apply(handle)));
        replicas.put(handle, own);
    }

    synchronized void stopped(GroupHandle<C, R> handle) {
        replicas.remove(handle).values().forEach(Registration::close);
    }
}
