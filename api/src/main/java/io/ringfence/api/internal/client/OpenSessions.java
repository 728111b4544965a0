package io.ringfence.api.internal.client;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** The open sessions of a client. Coordinated shutdown closes them in its service-stop phase. */
final class OpenSessions {
    /** Only this many of the newest sessions are closed. It is a group's default session limit. */
    private static final int KNOWN_MAX = 1_000;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final BiFunction<EntryId, Duration, CompletionStage<?>> closing;
    private final ActorSystem<?> system;
    private final Set<EntryId> open = new LinkedHashSet<>();
    private boolean used;

    OpenSessions(ActorSystem<?> system, BiFunction<EntryId, Duration, CompletionStage<?>> closing) {
        this.system = system;
        this.closing = closing;
    }

    synchronized void add(EntryId session) {
        if (!used) closeAtShutdown();
        used = true;
        open.add(session);
        if (open.size() > KNOWN_MAX) open.remove(open.iterator().next());
    }

    synchronized void remove(EntryId session) {
        open.remove(session);
    }

    private void closeAtShutdown() {
        CoordinatedShutdown.get(system)
                .addTask(
                        CoordinatedShutdown.PhaseServiceStop(),
                        "ringfence-sessions",
                        this::closeAll);
    }

    private CompletionStage<Done> closeAll() {
        List<EntryId> left;
        synchronized (this) {
            left = new ArrayList<>(open);
        }
        CompletableFuture<?>[] closed =
                left.stream()
                        .map(session -> closing.apply(session, CLOSE_TIMEOUT).toCompletableFuture())
                        .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(closed).thenApply(all -> Done.getInstance());
    }
}
