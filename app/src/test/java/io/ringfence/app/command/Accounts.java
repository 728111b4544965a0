package io.ringfence.app.command;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.entity.Entity;
import io.ringfence.entity.Migration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Three releases of one kind. The field {@code balance} has another unit in each revision. */
final class Accounts {
    /** A conversion throws for the balances in euros that are here. */
    static final Set<Long> UNCONVERTIBLE = ConcurrentHashMap.newKeySet();

    /** The conversion adds a cent to the balances in euros that are here. */
    static final Set<Long> MISCONVERTED = ConcurrentHashMap.newKeySet();

    record Euros(long balance, String fax) {}

    record Cents(long balance) {}

    record Mills(long balance, String currency) {
        Mills {
            if (currency == null) currency = "EUR";
        }
    }

    /** Without an amount it has no event. It also schedules those timers. */
    record Book(String key, long amount, Map<String, Instant> timers) {}

    private Accounts() {}

    /** The timer {@code fee} takes 1, {@code broken} fails, and any other timer has no event. */
    abstract static class Release<S> implements Entity<S, Book, Long, Void> {
        @Override
        public String name() {
            return "account";
        }

        @Override
        public String key(Book command) {
            return command.key();
        }

        @Override
        public Decision<Long, Void> decide(S state, Context context, Book command) {
            Effects all = Effects.NONE;
            for (var timer : command.timers().entrySet()) {
                all = all.schedule(timer.getKey(), timer.getValue());
            }
            return all.persistAll(
                    command.amount() == 0 ? List.of() : List.of(command.amount()), null);
        }

        @Override
        public Decision<Long, Void> onTimer(S state, Context context, String key, String timer) {
            if (timer.equals("broken")) throw new IllegalStateException("a broken timer");
            return timer.equals("fee") ? Decision.persist(-1L, null) : Decision.reply(null);
        }
    }

    static final class First extends Release<Euros> {
        @Override
        public Euros empty() {
            return new Euros(0, null);
        }

        @Override
        public Euros apply(Euros state, Long amount) {
            return new Euros(state.balance() + amount, amount % 2 == 0 ? null : "fax " + amount);
        }
    }

    static final class Second extends Release<Cents> {
        @Override
        public Cents empty() {
            return new Cents(0);
        }

        @Override
        public Cents apply(Cents state, Long amount) {
            return new Cents(state.balance() + amount);
        }

        @Override
        public Migration<Cents> migration() {
            return Migration.from(Euros.class)
                    .to(Cents.class, Second::convert, now -> new Euros(now.balance() / 100, null));
        }

        private static Cents convert(Euros old) {
            if (UNCONVERTIBLE.contains(old.balance())) throw new IllegalStateException("a bug");
            return new Cents(100 * old.balance() + (MISCONVERTED.contains(old.balance()) ? 1 : 0));
        }
    }

    static final class Third extends Release<Mills> {
        @Override
        public Mills empty() {
            return new Mills(0, null);
        }

        @Override
        public Mills apply(Mills state, Long amount) {
            return new Mills(state.balance() + amount, state.currency());
        }

        @Override
        public Migration<Mills> migration() {
            return new Second()
                    .migration()
                    .to(
                            Mills.class,
                            old -> new Mills(10 * old.balance(), null),
                            now -> new Cents(now.balance() / 10));
        }
    }
}
