package io.ringfence.multijvm.guides;

import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A release of {@code examples/bank}. */
record BankRelease(String name, Sources sources) {
    static final long REWARDED_CENTS = 777;

    private static final Path EXAMPLE = Path.of("../examples/bank/src/main").toAbsolutePath();
    private static final Path REWARDS = Path.of("src/test/releases/bank/bank/Rewards.java");

    private static final String REWARDING =
            """
            if (c.cents() == %d) {
                return send(new Transfer.Booked(c.transfer()))
                        .send(new Rewards.Grant(c.account()))
                        .persist(new Debited(c.cents()), true);
            }
            """
                    .formatted(REWARDED_CENTS);

    private static final String MIGRATING =
            """
            public record Counts(long debits, long credits, long rewarded) {}

            public record State(boolean open, long balance, Counts counts) {
                State(boolean open, long cents, long debits, long credits, long rewarded) {
                    this(open, cents, new Counts(debits, credits, rewarded));
                }
                long cents() { return balance; }
                long debits() { return counts.debits(); }
                long credits() { return counts.credits(); }
                long rewarded() { return counts.rewarded(); }
            }

            @Override
            public io.ringfence.entity.Migration<State> migration() {
                return io.ringfence.entity.Migration.from(Flat.class).to(State.class,
                        f -> new State(f.open(), f.cents(), f.debits(), f.credits(), f.rewarded()),
                        s -> new Flat(s.open(), s.cents(), s.debits(), s.credits(), s.rewarded()));
            }
            """;

    static BankRelease example() throws IOException {
        return new BankRelease("bank", Sources.below(EXAMPLE.resolve("java")));
    }

    /** A debit of {@link #REWARDED_CENTS} is sent to a new kind, and counted in a new field. */
    static BankRelease withRewards() throws IOException {
        String debit = "return book(c.transfer(), new Debited(";
        String counted = "s.rewarded() + (e.cents() == " + REWARDED_CENTS + " ? 1 : 0)";
        Sources sources =
                example()
                        .sources()
                        .with("Rewards.java", Files.readString(REWARDS))
                        .replace("Main.java", "new Transfer()", "new Transfer(), new Rewards()")
                        .replace("Account.java", debit, REWARDING + debit)
                        .replace("Account.java", "long credits", "long credits, long rewarded")
                        .replace("Account.java", "false, 0", "false, 0, 0")
                        .replace("Account.java", "GIFT_CENTS, 0", "GIFT_CENTS, 0, 0")
                        .replace("Account.java", "+ 1, s.credits()", "+ 1, s.credits(), " + counted)
                        .replace(
                                "Account.java", "s.credits() + 1", "s.credits() + 1, s.rewarded()");
        return new BankRelease("bank-rewards", sources);
    }

    /** Also renames one field of the account, and moves three into a record. */
    static BankRelease restructured() throws IOException {
        Sources sources =
                withRewards()
                        .sources()
                        .replace(
                                "Account.java",
                                "public record State(",
                                MIGRATING + "public record Flat(")
                        .replace("Reports.java", "(%1$s ->> 'cents')", eitherOf("cents", "balance"))
                        .replace(
                                "Reports.java",
                                "(%1$s ->> 'debits')",
                                eitherOf("debits", "counts,debits"))
                        .replace(
                                "Reports.java",
                                "(%1$s ->> 'credits')",
                                eitherOf("credits", "counts,credits"));
        return new BankRelease("bank-restructured", sources);
    }

    /** A history keeps the states as the release of their time had them. */
    private static String eitherOf(String field, String path) {
        return "coalesce(%1$s ->> '" + field + "', %1$s #>> '{" + path + "}')";
    }

    /** Returns the class path. */
    String compile() throws IOException {
        Path classes = sources.compile(name);
        // Ringfence comes first, so that its class data sharing archive matches.
        return NodeProcess.jar() + ":" + classes + ":" + EXAMPLE.resolve("resources");
    }
}
