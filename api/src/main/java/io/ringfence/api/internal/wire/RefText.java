package io.ringfence.api.internal.wire;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Converts actor references to and from text. Messages mostly name the same few actors of each
 * group, and Akka repeats the work each time, so the results are cached by their hash codes.
 * Thread-safe.
 */
public final class RefText {
    private static final int SLOTS = 256;

    private record Pair(ActorRef<?> ref, String text) {}

    private final ActorRefResolver resolver;
    private final AtomicReferenceArray<Pair> written = new AtomicReferenceArray<>(SLOTS);
    private final AtomicReferenceArray<Pair> read = new AtomicReferenceArray<>(SLOTS);

    public RefText(ActorRefResolver resolver) {
        this.resolver = resolver;
    }

    private static int slot(Object key) {
        return Math.floorMod(key.hashCode(), SLOTS);
    }

    public String text(ActorRef<?> ref) {
        Pair known = written.get(slot(ref));
        if (known != null && known.ref().equals(ref)) return known.text();
        String text = resolver.toSerializationFormat(ref);
        written.set(slot(ref), new Pair(ref, text));
        return text;
    }

    /** A stopped local actor keeps its cached reference. Messages to it are dead letters. */
    @SuppressWarnings("unchecked")
    public <T> ActorRef<T> ref(String text) {
        Pair known = read.get(slot(text));
        // As in Akka's own API, the caller knows the type of the actor.
        if (known != null && known.text().equals(text)) return (ActorRef<T>) known.ref();
        ActorRef<T> ref = resolver.resolveActorRef(text);
        read.set(slot(text), new Pair(ref, text));
        return ref;
    }
}
