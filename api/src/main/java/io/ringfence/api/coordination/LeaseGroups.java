package io.ringfence.api.coordination;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import com.typesafe.config.Config;
import io.ringfence.api.Codec;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.api.internal.client.ClientActor;
import io.ringfence.api.internal.client.WaitingBytes;
import io.ringfence.machines.Suite;
import io.ringfence.machines.WriterLease;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * The clients through which leases reach the groups of this cluster. They are separate from the
 * service's own clients, which may use the same group with another codec.
 */
final class LeaseGroups implements Extension {
    private static final FactoryId<LeaseGroups> ID = new FactoryId<>(LeaseGroups::new);

    private final ActorSystem<?> system;
    private final Config settings;
    private final Map<String, LeaseGroupSetup> groups = new HashMap<>();

    private LeaseGroups(ActorSystem<?> system) {
        this.system = system;
        this.settings = system.settings().config().getConfig("ringfence.client");
    }

    static LeaseGroups get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /**
     * @param lease the lease's settings, with {@code group} and {@code machine}
     * @throws IllegalArgumentException if that state machine does not support leases
     */
    synchronized LeaseGroupSetup group(Config lease) {
        String group = lease.getString("group");
        String machine = lease.getString("machine");
        return groups.computeIfAbsent(machine + "-" + group, name -> start(name, group, machine));
    }

    private LeaseGroupSetup start(String name, String group, String machine) {
        return switch (machine) {
            case "suite" -> LeaseGroupSetup.of(submit(name, group, Suite.codec())::apply);
            case "writer-lease" -> LeaseGroupSetup.of(submit(name, group, WriterLease.codec()));
            default ->
                    throw new IllegalArgumentException(
                            "machine is '"
                                    + machine
                                    + "': it must be suite (which ./ringfence hosts) or"
                                    + " writer-lease");
        };
    }

    private <C, R> BiFunction<C, Duration, CompletionStage<Outcome<R>>> submit(
            String name, String group, Codec<C, R> codec) {
        int bytesMax = Math.toIntExact(settings.getBytes("command-size"));
        String actor = "ringfence-leases-" + name;
        return ClientActor.start(system, actor, group, codec, bytesMax, WaitingBytes::ofGroup)
                ::submit;
    }
}
