package bank.partitioned;

import static org.junit.jupiter.api.Assertions.assertEquals;

import bank.partitioned.Accounts.Balance;
import bank.partitioned.Accounts.Book;
import bank.partitioned.Accounts.Command;
import bank.partitioned.Accounts.Credit;
import bank.partitioned.Accounts.Open;
import bank.partitioned.Accounts.Sum;
import bank.partitioned.Accounts.Transfer;
import io.ringfence.Group;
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

    @Test
    void theAccountsMakeAGroupWithPartitions() {
        var accounts =
                Group.of("accounts", new Accounts())
                        .withPartitions(8)
                        .withVoters("r1", "r2", "r3", "r4");

        assertEquals(8, accounts.partitions());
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
