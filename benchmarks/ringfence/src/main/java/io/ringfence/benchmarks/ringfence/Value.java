package io.ringfence.benchmarks.ringfence;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.benchmarks.ringfence.EventMap.Put;
import io.ringfence.benchmarks.ringfence.EventMap.Reply;
import io.ringfence.entity.Entity;

/** One value of {@link EventMap} as an entity. */
public final class Value implements Entity<Value.State, Put, Value.Written, Reply> {
    public record State(String value) {}

    public record Written(String value) {}

    /** Runs a node. Takes the replica's id, its directory, its address, and the seed nodes. */
    public static void main(String[] arguments) throws InterruptedException {
        start(group(), arguments);
    }

    static Group<?, ?, ?> group() {
        return group(new Value());
    }

    static Group<?, ?, ?> group(Entity<?, ?, ?, ?>... kinds) {
        return Group.of(EventMap.GROUP, kinds).withVoters("r0", "r1", "r2");
    }

    static ReplicaHost<?, ?> start(Group<?, ?, ?> group, String[] arguments)
            throws InterruptedException {
        return Host.setup(group, arguments).start();
    }

    @Override
    public String name() {
        return "value";
    }

    @Override
    public String key(Put put) {
        return put.key();
    }

    @Override
    public State empty() {
        return new State("");
    }

    @Override
    public Decision<Written, Reply> decide(State state, Context context, Put put) {
        return Decision.persist(new Written(put.value()), new Reply(""));
    }

    @Override
    public State apply(State state, Written event) {
        return new State(event.value());
    }
}
