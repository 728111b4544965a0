package io.ringfence.api.internal.wire;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;

/**
 * Converts actor references to and from text. Consecutive messages mostly name the same actor, and
 * Akka repeats the work each time, so the last result of each direction is cached. Thread-safe.
 */
public final class RefText {
    private record Pair(ActorRef<?> ref, String text) {}

    private static final Pair NONE = new Pair(null, "");

    private final ActorRefResolver resolver;
    private volatile Pair written = NONE;
    private volatile Pair read = NONE;

    public RefText(ActorRefResolver resolver) {
        this.resolver = resolver;
    }

    public String text(ActorRef<?> ref) {
        Pair last = written;
        if (last.ref() == ref) return last.text();
        String text = resolver.toSerializationFormat(ref);
        written = new Pair(ref, text);
        return text;
    }

    /** A stopped local actor keeps its cached reference. Messages to it are dead letters. */
    @SuppressWarnings("unchecked")
    public <T> ActorRef<T> ref(String text) {
        Pair last = read;
        // As in Akka's own API, the caller knows the type of the actor.
        if (last.ref() != null && last.text().equals(text)) return (ActorRef<T>) last.ref();
        ActorRef<T> ref = resolver.resolveActorRef(text);
        read = new Pair(ref, text);
        return ref;
    }
}
