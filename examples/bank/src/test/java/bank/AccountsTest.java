package bank;

import static org.junit.jupiter.api.Assertions.assertEquals;

import bank.Accounts.Balance;
import bank.Accounts.Book;
import bank.Accounts.Command;
import bank.Accounts.Credit;
import bank.Accounts.Open;
import bank.Accounts.Sum;
import bank.Accounts.Transfer;
import io.ringfence.testkit.MachineCheck;
import io.ringfence.testkit.MachineRun;
import io.ringfence.testkit.PartitionedRun;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class AccountsTest {
    private final PartitionedRun<Book, Command, Accounts.Event, Sum> bank =
            MachineRun.partitioned(new Accounts(), 8);

    @Test
    void aTransferArrivesAfterItsDebit() {
        bank.submit(new Open("ann"));
        bank.submit(new Open("bob"));

        bank.submit(new Transfer("ann", "bob", 10));
        assertEquals(List.of(new Credit("bob", "ann", 10)), bank.inFlight());
        bank.deliverAll();

        assertEquals(Accounts.GIFT_CENTS + 10, bank.query(new Balance("bob")).cents());
    }

    @Test
    void aTransferToNobodyComesBack() {
        bank.submit(new Open("ann"));

        bank.submit(new Transfer("ann", "nobody", 10));
        bank.deliverAll();

        assertEquals(Accounts.GIFT_CENTS, bank.query(new Balance("ann")).cents());
    }

    @Test
    void noOrderOfMessagesChangesTheTotal() {
        MachineCheck.of(Accounts::new)
                .commands(AccountsTest::any)
                .invariant(AccountsTest::isExact)
                .seeds(2)
                .run();
    }

    private static boolean isExact(List<Book> books) {
        Sum total = books.stream().map(Book::total).reduce(Sum.ZERO, Sum::plus);
        return total.cents() == total.accounts() * Accounts.GIFT_CENTS;
    }

    private static Command any(RandomGenerator random) {
        String account = "a" + random.nextInt(12);
        return switch (random.nextInt(8)) {
            case 0 -> new Open(account);
            case 1 -> random.nextBoolean() ? new Balance(account) : new Accounts.Total();
            default -> new Transfer(account, "a" + random.nextInt(14), random.nextInt(50_000));
        };
    }
}
