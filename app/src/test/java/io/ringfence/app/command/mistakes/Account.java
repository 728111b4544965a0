package io.ringfence.app.command.mistakes;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import java.util.List;
import java.util.stream.Stream;

/** Keeps every booking, so that a read shows each payment that was lost or repeated. */
public final class Account implements Entity<Account.Book, Account.Command, String, Boolean> {
    public record Book(List<String> bookings) {}

    public sealed interface Command {
        String account();
    }

    /** A timer sends the credit if {@code delayMillis} is positive. */
    public record Pay(String account, String to, int id, long delayMillis) implements Command {
        String debit() {
            return "-" + id;
        }

        String credit() {
            return "+" + id;
        }
    }

    public record Credit(String account, String booking) implements Command {}

    @Override
    public String name() {
        return "account";
    }

    @Override
    public String key(Command command) {
        return command.account();
    }

    @Override
    public Book empty() {
        return new Book(List.of());
    }

    @Override
    public Decision<String, Boolean> decide(Book book, Context context, Command command) {
        if (command instanceof Credit credit) return Decision.persist(credit.booking(), true);
        Pay pay = (Pay) command;
        if (pay.delayMillis() == 0) {
            return send(new Credit(pay.to(), pay.credit())).persist(pay.debit(), true);
        }
        return Decision.schedule(
                        pay.to() + " " + pay.credit(), context.time().plusMillis(pay.delayMillis()))
                .persist(pay.debit(), true);
    }

    @Override
    public Decision<String, Boolean> onTimer(Book book, Context context, String key, String timer) {
        String[] words = timer.split(" ", 2);
        return send(new Credit(words[0], words[1])).reply(true);
    }

    @Override
    public Book apply(Book book, String booking) {
        return new Book(Stream.concat(book.bookings().stream(), Stream.of(booking)).toList());
    }
}
