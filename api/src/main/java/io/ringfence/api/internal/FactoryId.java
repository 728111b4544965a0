package io.ringfence.api.internal;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import java.util.function.Function;

/** Identifies an Akka extension, which the factory creates once for each actor system. */
public final class FactoryId<T extends Extension> extends ExtensionId<T> {
    private final Function<ActorSystem<?>, T> factory;

    public FactoryId(Function<ActorSystem<?>, T> factory) {
        this.factory = factory;
    }

    @Override
    public T createExtension(ActorSystem<?> system) {
        return factory.apply(system);
    }
}
