package carts;

import akka.actor.typed.ActorRef;
import akka.japi.function.Function;
import carts.OldCart.Get;
import carts.OldCart.Submit;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Outcome;
import io.ringfence.entity.EntityClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** What the rest of the service calls. It passes each request to the system that has the carts. */
record Carts(Gate gate, ReplicaHost<?, ?> host) {
    static final Duration WITHIN = Duration.ofSeconds(30);

    /** Ringfence applies a repeated key once. The old service does not know such keys. */
    Cart change(Cart.Change change, Optional<String> idempotencyKey)
            throws InterruptedException, TimeoutException {
        return gate.pass(
                now ->
                        now.mode() == Mode.OLD
                                ? ask(change.cart(), to -> new Submit(change, now.version(), to))
                                : submit(change, idempotencyKey));
    }

    Cart get(String cart) throws InterruptedException, TimeoutException {
        return gate.pass(
                now ->
                        now.mode() == Mode.OLD
                                ? ask(cart, to -> new Get(now.version(), to))
                                : result(entities().state(cart, WITHIN)));
    }

    private Cart ask(String cart, Function<ActorRef<Cart>, OldCart.Command> command) {
        return OldCart.ref(host.system(), cart).ask(command, WITHIN).toCompletableFuture().join();
    }

    private Cart submit(Cart.Change change, Optional<String> idempotencyKey) {
        return result(
                idempotencyKey.isPresent()
                        ? entities().submit(change, idempotencyKey.get(), WITHIN)
                        : entities().submit(change, WITHIN));
    }

    private EntityClient<Cart, Cart.Change, Cart> entities() {
        return host.entities(NewCart.class);
    }

    static <T> T result(CompletionStage<Outcome<T>> outcome) {
        return outcome.toCompletableFuture().join().orElseThrow();
    }
}
