package io.ringfence.benchmarks.sharding;

import akka.actor.typed.ActorRef;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.RetentionCriteria;
import io.ringfence.benchmarks.load.Account;
import io.ringfence.benchmarks.load.Account.Amount;
import io.ringfence.benchmarks.load.Account.Posting;

/** An {@link Account}, with a snapshot after its opening and after each hundredth event. */
public final class AccountEntity
        extends EventSourcedBehavior<AccountEntity.Command, AccountEntity.Event, Account> {
    static final EntityTypeKey<Command> TYPE = EntityTypeKey.create(Command.class, "account");

    public sealed interface Command extends ValueEntity.Cbor {}

    public record Open(int bytes, ActorRef<Amount> replyTo) implements Command {}

    public record Post(Posting posting, ActorRef<Amount> replyTo) implements Command {}

    public record Get(ActorRef<Account> replyTo) implements Command {}

    public sealed interface Event extends ValueEntity.Cbor {}

    public record Opened(int bytes) implements Event {}

    public record Posted(Posting posting) implements Event {}

    private final String number;

    AccountEntity(String number) {
        super(PersistenceId.of(TYPE.name(), number));
        this.number = number;
    }

    @Override
    public Account emptyState() {
        return Account.EMPTY;
    }

    @Override
    public CommandHandler<Command, Event, Account> commandHandler() {
        return (account, command) -> {
            if (command instanceof Post post) {
                return Effect()
                        .persist(new Posted(post.posting()))
                        .thenReply(post.replyTo(), Account::balance);
            }
            if (command instanceof Open open) {
                return Effect()
                        .persist(new Opened(open.bytes()))
                        .thenReply(open.replyTo(), Account::balance);
            }
            return Effect().reply(((Get) command).replyTo(), account);
        };
    }

    @Override
    public EventHandler<Account, Event> eventHandler() {
        return (account, event) ->
                event instanceof Opened opened
                        ? Account.opened(number, opened.bytes())
                        : account.plus(((Posted) event).posting());
    }

    @Override
    public boolean shouldSnapshot(Account account, Event event, long sequenceNumber) {
        return event instanceof Opened;
    }

    @Override
    public RetentionCriteria retentionCriteria() {
        return RetentionCriteria.snapshotEvery(100, 2);
    }
}
