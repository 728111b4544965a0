package io.ringfence.testkit;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.JsonMapping;
import io.ringfence.entity.Entity;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An entity that stores and publishes the sample which its key names. The corpus generates the
 * subclasses, which name the types. It is public, because they have other class loaders.
 */
public abstract class CorpusKind<S, C extends Supplier<String>, E>
        implements Entity<S, C, E, Void> {
    static final String OUTBOX = "stored";

    private String name;
    private JsonMapping json;
    private S empty;
    private Function<String, E> events;

    @SuppressWarnings("unchecked") // the corpus has generated the subclass for these values
    final void init(String name, JsonMapping json, Object empty, Function<String, Object> events) {
        this.name = name;
        this.json = json;
        this.empty = (S) empty;
        this.events = key -> (E) events.apply(key);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public JsonMapping json() {
        return json;
    }

    @Override
    public String key(C command) {
        return command.get();
    }

    @Override
    public S empty() {
        return empty;
    }

    @Override
    public Decision<E, Void> decide(S state, Context context, C command) {
        return Decision.publish(OUTBOX).persist(events.apply(command.get()), null);
    }

    @Override
    @SuppressWarnings("unchecked") // nodes run only the kinds whose event is their state
    public S apply(S state, E event) {
        return (S) event;
    }
}
