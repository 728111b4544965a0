package io.ringfence.benchmarks.ringfence;

import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.HashTrieMap;
import java.nio.file.Path;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** A map as an application would write it: event-sourced, with records and the default JSON. */
public final class EventMap
        implements EventSourced<
                EventMap.State, EventMap.Command, EventMap.Written, EventMap.Reply> {
    static final String GROUP = "map";

    public record State(PMap<String, String> values) {}

    public sealed interface Command {}

    public record Put(String key, String value) implements Command {}

    public record Get(String key) implements Command {}

    public record Written(String key, String value) {}

    public record Reply(String value) {}

    /** Runs a node. Takes the replica's id, its directory, its address, and the seed nodes. */
    public static void main(String[] arguments) throws InterruptedException {
        ReplicaSetup.of(
                        Group.of(GROUP, new EventMap()).withVoters("r0", "r1", "r2"),
                        Path.of(arguments[1]))
                .withNode(arguments[0], arguments[2])
                .withSeeds(arguments[3].split(","))
                .start();
    }

    @Override
    public State empty() {
        try {
            return new State(HashTrieMap.empty());
        } catch (NoClassDefFoundError ofAnEarlierBuild) {
            return new State(HashTreePMap.empty());
        }
    }

    @Override
    public Decision<Written, Reply> decide(State state, Context context, Command command) {
        if (command instanceof Put put) {
            return Decision.persist(new Written(put.key(), put.value()), new Reply(""));
        }
        return Decision.reply(new Reply(state.values().getOrDefault(((Get) command).key(), "")));
    }

    @Override
    public State apply(State state, Written event) {
        return new State(state.values().plus(event.key(), event.value()));
    }
}
