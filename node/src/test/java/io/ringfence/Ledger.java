package io.ringfence;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Partitioned;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * A partitioned state machine that numbers the transfers between each two accounts, so that the
 * receiver notices one that is lost, repeated or out of order. Accounts may be overdrawn.
 */
public class Ledger
        implements Partitioned<Ledger.Book, Ledger.Command, Ledger.Event, Ledger.Totals> {
    /** The outbox to which each credit is published. */
    public static final String CREDITS = "credits";

    public sealed interface Command {
        String account();
    }

    public record Transfer(String account, String to, long cents) implements Command {}

    public record Credit(String account, String from, long number, long cents) implements Command {}

    /** Stores a text, which makes the state larger. */
    public record Note(String account, String text) implements Command {}

    public record Read(String account) implements Command {}

    public sealed interface Event {}

    public record Debited(String pair, long cents) implements Event {}

    public record Credited(String pair, long number, long cents) implements Event {}

    public record Noted(String account, String text) implements Event {}

    /** {@code disordered} counts the credits that did not have the next number. */
    public record Totals(long cents, long sent, long received, long disordered) {
        public static final Totals NONE = new Totals(0, 0, 0, 0);

        public Totals plus(Totals other) {
            return new Totals(
                    cents + other.cents,
                    sent + other.sent,
                    received + other.received,
                    disordered + other.disordered);
        }

        /** The totals of all partitions, once that many transfers have arrived. */
        public static Totals after(long transfers) {
            return new Totals(0, transfers, transfers, 0);
        }
    }

    public record Book(
            Totals totals,
            PMap<String, Long> sent,
            PMap<String, Long> received,
            PMap<String, String> notes) {}

    /** While it is set, a credit to an account that starts with "x" throws. */
    public volatile boolean broken;

    /** Runs while a leader decides on a credit. */
    public volatile Runnable onCredit = () -> {};

    /** Whether credits are published to {@link #CREDITS}. */
    public volatile boolean publishes;

    @Override
    public String key(Command command) {
        return command.account();
    }

    @Override
    public Book empty() {
        return new Book(
                Totals.NONE, HashTreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty());
    }

    @Override
    public Decision<Event, Totals> decide(Book book, Context context, Command command) {
        if (command instanceof Transfer c) {
            String pair = c.account() + ">" + c.to();
            long number = book.sent().getOrDefault(pair, 0L) + 1;
            return send(new Credit(c.to(), c.account(), number, c.cents()))
                    .persist(new Debited(pair, c.cents()), Totals.NONE);
        }
        if (command instanceof Credit c) {
            onCredit.run();
            if (broken && c.account().startsWith("x")) {
                throw new IllegalStateException("broken for " + c.account());
            }
            Event event = new Credited(c.from() + ">" + c.account(), c.number(), c.cents());
            return publishes
                    ? Decision.publish(CREDITS).persist(event, Totals.NONE)
                    : Decision.persist(event, Totals.NONE);
        }
        if (command instanceof Note c) {
            return Decision.persist(new Noted(c.account(), c.text()), Totals.NONE);
        }
        return Decision.reply(book.totals());
    }

    @Override
    public Book apply(Book book, Event event) {
        if (event instanceof Debited e) {
            PMap<String, Long> sent =
                    book.sent().plus(e.pair(), book.sent().getOrDefault(e.pair(), 0L) + 1);
            return new Book(
                    book.totals().plus(new Totals(-e.cents(), 1, 0, 0)),
                    sent,
                    book.received(),
                    book.notes());
        }
        if (event instanceof Credited e) {
            boolean next = e.number() == book.received().getOrDefault(e.pair(), 0L) + 1;
            Totals totals = book.totals().plus(new Totals(e.cents(), 0, 1, next ? 0 : 1));
            return new Book(
                    totals, book.sent(), book.received().plus(e.pair(), e.number()), book.notes());
        }
        Noted e = (Noted) event;
        return new Book(
                book.totals(),
                book.sent(),
                book.received(),
                book.notes().plus(e.account(), e.text()));
    }
}
