package io.ringfence.benchmarks.sharding;

import akka.actor.typed.ActorSystem;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.EntityRef;
import io.ringfence.benchmarks.load.Account;
import io.ringfence.benchmarks.load.Client;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Each key is an {@link Account} of the size of its first value, and each write adds a posting. */
public class ShardingAccountsPeer extends ShardingPeer {
    @Override
    final Client client(ActorSystem<Void> system) {
        return new Accounts(system, ClusterSharding.get(system));
    }

    private record Accounts(ActorSystem<Void> system, ClusterSharding sharding) implements Client {
        @Override
        public CompletableFuture<?> create(String key, byte[] value) {
            return ShardingPeer.<AccountEntity.Command, Account.Amount>ask(
                    account(key), replyTo -> new AccountEntity.Open(value.length, replyTo));
        }

        @Override
        public CompletableFuture<?> put(String key, byte[] value) {
            Account.Posting posting = Account.Posting.random(ThreadLocalRandom.current());
            return ShardingPeer.<AccountEntity.Command, Account.Amount>ask(
                    account(key), replyTo -> new AccountEntity.Post(posting, replyTo));
        }

        @Override
        public CompletableFuture<?> get(String key) {
            return ask(account(key), AccountEntity.Get::new);
        }

        private EntityRef<AccountEntity.Command> account(String key) {
            return sharding.entityRefFor(AccountEntity.TYPE, key);
        }

        @Override
        public void close() {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }
}
