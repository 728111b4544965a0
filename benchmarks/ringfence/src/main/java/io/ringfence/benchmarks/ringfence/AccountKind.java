package io.ringfence.benchmarks.ringfence;

import io.ringfence.Group;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.benchmarks.load.Account;
import io.ringfence.benchmarks.load.Account.Amount;
import io.ringfence.benchmarks.load.Account.Posting;
import io.ringfence.entity.Entity;
import java.util.List;

/** An {@link Account} as an entity. It also runs on the jar of a baseline. */
public final class AccountKind
        implements Entity<Account, AccountKind.Command, AccountKind.Event, Amount> {
    public sealed interface Command {
        String number();
    }

    public record Open(String number, int bytes) implements Command {}

    public record Post(String number, Posting posting) implements Command {}

    /** Replies with the new balance. */
    public record PostThenReply(String number, Posting posting) implements Command {}

    public record Balance(String number) implements Command {}

    public sealed interface Event {}

    public record Opened(String number, int bytes) implements Event {}

    public record Posted(Posting posting) implements Event {}

    /** Runs a node, like {@link Value#main}. Each seed node is a voter. */
    public static void main(String[] arguments) throws InterruptedException {
        List<String> voters = Host.voters(arguments);
        Value.start(Group.of(EventMap.GROUP, new AccountKind()).withVoters(voters), arguments);
    }

    @Override
    public String name() {
        return "account";
    }

    @Override
    public String key(Command command) {
        return command.number();
    }

    @Override
    public Account empty() {
        return Account.EMPTY;
    }

    @Override
    public Decision<Event, Amount> decide(Account account, Context context, Command command) {
        if (command instanceof Balance) return Decision.reply(account.balance());
        if (command instanceof PostThenReply post) {
            return Decision.persistThenReply(new Posted(post.posting()), Account::balance);
        }
        Event event =
                command instanceof Open open
                        ? new Opened(open.number(), open.bytes())
                        : new Posted(((Post) command).posting());
        return Decision.persist(event, account.balance());
    }

    @Override
    public Account apply(Account account, Event event) {
        return event instanceof Opened opened
                ? Account.opened(opened.number(), opened.bytes())
                : account.plus(((Posted) event).posting());
    }
}
