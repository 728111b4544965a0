package bank.partitioned;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.HashTrieMap;
import io.ringfence.api.Partitioned;

/**
 * Bank accounts, split by their names. A transfer debits one account, and sends a credit to the
 * other. A credit for an account that does not exist goes back.
 */
public final class Accounts
        implements Partitioned<Accounts.Book, Accounts.Command, Accounts.Event, Accounts.Sum> {
    /** Each account starts with this balance. */
    public static final long GIFT_CENTS = 100_000;

    public sealed interface Command {
        String account();
    }

    public record Open(String account) implements Command {}

    public record Transfer(String account, String to, long cents) implements Command {}

    /** Only decisions send this. */
    public record Credit(String account, String from, long cents) implements Command {}

    public record Balance(String account) implements Command {}

    /** For {@code queryAll}: the sum of one partition. */
    public record Total() implements Command {
        @Override
        public String account() {
            return "";
        }
    }

    public sealed interface Event {}

    public record Opened(String account) implements Event {}

    public record Debited(String account, long cents) implements Event {}

    public record Credited(String account, long cents) implements Event {}

    /** The balances of some accounts, and the transfers that they have sent and received. */
    public record Sum(long accounts, long cents, long sent, long received) {
        public static final Sum ZERO = new Sum(0, 0, 0, 0);

        public Sum plus(Sum other) {
            return new Sum(
                    accounts + other.accounts,
                    cents + other.cents,
                    sent + other.sent,
                    received + other.received);
        }
    }

    /** The accounts of one partition. */
    public record Book(HashTrieMap<String, Sum> accounts, Sum total) {
        Book plus(String account, Sum change) {
            return new Book(
                    accounts.plus(account, accounts.getOrDefault(account, Sum.ZERO).plus(change)),
                    total.plus(change));
        }

        Sum of(String account) {
            require(accounts.containsKey(account), "there is no such account");
            return accounts.get(account);
        }
    }

    @Override
    public String key(Command command) {
        return command.account();
    }

    @Override
    public Book empty() {
        return new Book(HashTrieMap.empty(), Sum.ZERO);
    }

    @Override
    public Decision<Event, Sum> decide(Book book, Context context, Command command) {
        if (command instanceof Open c) {
            require(
                    c.account().matches("[\\p{L}\\p{N} .'-]{1,40}"),
                    "a name is 1 to 40 letters or digits");
            if (book.accounts().containsKey(c.account())) return Decision.reply(Sum.ZERO);
            return Decision.persist(new Opened(c.account()), Sum.ZERO);
        }
        if (command instanceof Transfer c) {
            require(c.cents() > 0, "the amount must be positive");
            require(book.of(c.account()).cents() >= c.cents(), "the balance is too low");
            return send(new Credit(c.to(), c.account(), c.cents()))
                    .persist(new Debited(c.account(), c.cents()), Sum.ZERO);
        }
        if (command instanceof Credit c) {
            return book.accounts().containsKey(c.account())
                    ? Decision.persist(new Credited(c.account(), c.cents()), Sum.ZERO)
                    : send(new Credit(c.from(), c.account(), c.cents())).reply(Sum.ZERO);
        }
        return Decision.reply(command instanceof Balance c ? book.of(c.account()) : book.total());
    }

    @Override
    public Book apply(Book book, Event event) {
        if (event instanceof Debited e) return book.plus(e.account(), new Sum(0, -e.cents(), 1, 0));
        if (event instanceof Credited e) return book.plus(e.account(), new Sum(0, e.cents(), 0, 1));
        return book.plus(((Opened) event).account(), new Sum(1, GIFT_CENTS, 0, 0));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) throw new IllegalArgumentException(otherwise);
    }
}
