package io.ringfence.benchmarks.ringfence;

import akka.actor.typed.ActorSystem;
import io.ringfence.api.RingfenceClient;
import io.ringfence.benchmarks.load.Account;
import io.ringfence.benchmarks.load.Client;
import io.ringfence.entity.EntityClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Each key is an {@link Account} of the size of its first value, and each write adds a posting. */
public final class RingfenceAccountsPeer extends RingfenceEventsPeer {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Override
    Class<?> application() {
        return AccountKind.class;
    }

    @Override
    Client connect(ActorSystem<Void> system) {
        var accounts = RingfenceClient.get(system).entities(EventMap.GROUP, new AccountKind());
        Client client = new Accounts(system, accounts);
        client.get("first").join();
        return client;
    }

    private record Accounts(
            ActorSystem<Void> system,
            EntityClient<Account, AccountKind.Command, Account.Amount> accounts)
            implements Client {
        @Override
        public CompletableFuture<?> create(String key, byte[] value) {
            return submit(new AccountKind.Open(key, value.length));
        }

        @Override
        public CompletableFuture<?> put(String key, byte[] value) {
            return submit(
                    new AccountKind.Post(key, Account.Posting.random(ThreadLocalRandom.current())));
        }

        private CompletableFuture<?> submit(AccountKind.Command command) {
            return MemberClient.done(accounts.submit(command, TIMEOUT));
        }

        @Override
        public CompletableFuture<?> get(String key) {
            return MemberClient.done(accounts.state(key, TIMEOUT));
        }

        @Override
        public void close() {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }
}
