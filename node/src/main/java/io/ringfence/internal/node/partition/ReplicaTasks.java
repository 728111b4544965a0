package io.ringfence.internal.node.partition;

import io.ringfence.Registration;
import io.ringfence.internal.replica.group.RunningReplica;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The outbox handlers and tables that each replica of a node gets while it runs. Thread-safe. */
final class ReplicaTasks<C, R> {
    private final Map<Object, Function<RunningReplica<C, R>, Registration>> tasks =
            new LinkedHashMap<>();
    private final IdentityHashMap<RunningReplica<C, R>, Map<Object, Registration>> replicas =
            new IdentityHashMap<>();

    synchronized Registration add(Function<RunningReplica<C, R>, Registration> registering) {
        Object task = new Object();
        tasks.put(task, registering);
        replicas.forEach((replica, own) -> own.put(task, registering.apply(replica)));
        return () -> remove(task);
    }

    private synchronized void remove(Object task) {
        tasks.remove(task);
        for (Map<Object, Registration> own : replicas.values()) {
            Optional.ofNullable(own.remove(task)).ifPresent(Registration::close);
        }
    }

    /** The registration of the courier is closed together with those of the tasks. */
    synchronized void started(RunningReplica<C, R> replica, Registration courier) {
        Map<Object, Registration> own = new HashMap<>(Map.of(courier, courier));
        tasks.forEach((task, registering) -> own.put(task, registering.apply(replica)));
        replicas.put(replica, own);
    }

    synchronized void stopped(RunningReplica<C, R> replica) {
        replicas.remove(replica).values().forEach(Registration::close);
    }
}
