package io.ringfence.internal.context;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import io.ringfence.api.internal.FactoryId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The groups that a restored node must not start empty, until some replica is known to have their
 * data. An empty replica of such a group responds to no leader. It could not just refuse the
 * bootstrap, because the other voters would have accepted it by then. Thread-safe.
 */
public final class AwaitedGroups implements Extension {
    private static final FactoryId<AwaitedGroups> ID = new FactoryId<>(any -> new AwaitedGroups());

    private final Map<String, Optional<String>> refusals = new ConcurrentHashMap<>();

    private AwaitedGroups() {}

    public static AwaitedGroups of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Called before the group starts. */
    public void await(String group) {
        refusals.put(group, Optional.empty());
    }

    /** Some replica has data of the group. */
    public void found(String group) {
        refusals.remove(group);
    }

    /** No voter has data of the group. */
    public void refuse(String group, String why) {
        refusals.put(group, Optional.of(why));
    }

    public boolean isAwaited(String group) {
        return refusals.containsKey(group);
    }

    /** Why this node's replica has to stop. */
    public Optional<String> refusal(String group) {
        return refusals.getOrDefault(group, Optional.empty());
    }
}
