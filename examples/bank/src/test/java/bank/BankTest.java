package bank;

import static bank.Account.GIFT_CENTS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import bank.Account.Open;
import bank.Transfer.Approve;
import bank.Transfer.Start;
import bank.Transfer.Status;
import io.ringfence.testkit.EntityRun;
import io.ringfence.testkit.MachineCheck;
import io.ringfence.testkit.MachineRun;
import java.time.Duration;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BankTest {
    private static final Duration WITHIN = Duration.ofSeconds(20);
    private static final long LARGE = Transfer.LIMIT_CENTS + 1;

    private final EntityRun bank = MachineRun.entities(new Account(), new Transfer());

    @BeforeEach
    void openAccounts() {
        bank.submit(Account.class, new Open("ann"));
        bank.submit(Account.class, new Open("bob"));
    }

    @Test
    void aTransferMovesItsMoneyOnceHoweverOftenItIsRetried() {
        start("bob", 10);
        start("bob", 10);
        bank.deliverAll();

        start("bob", 10);
        assertDone(10);
    }

    @Test
    void theSameIdWithOtherValuesIsRejected() {
        start("bob", 10);

        assertThrows(IllegalArgumentException.class, () -> start("bob", 11));
        assertDone(10);
    }

    @Test
    void anAccountCannotBeOverdrawn() {
        start("bob", GIFT_CENTS + 1);

        assertFailed("the balance is too low");
    }

    @Test
    void aTransferToNobodyIsRefunded() {
        start("nobody", 10);

        assertFailed("the payee has no account");
    }

    @Test
    void theDeadlineRefundsAHeldTransferDespiteALateApproval() {
        start("bob", LARGE);
        bank.deliverAll();
        assertEquals(GIFT_CENTS - LARGE, bank.state(Account.class, "ann").cents());

        bank.advance(WITHIN);

        assertEquals(Status.REFUNDING, bank.submit(Transfer.class, new Approve("t1")));
        assertFailed("the deadline has passed");
    }

    @Test
    void aDebitThatIsBookedAfterTheDeadlineIsRefunded() {
        start("bob", 10);
        bank.advance(WITHIN.plusSeconds(1));

        assertFailed("the deadline has passed");
    }

    @Test
    void aCreditThatIsInFlightAtTheDeadlineArrives() {
        start("bob", LARGE);
        bank.deliverAll();
        bank.submit(Transfer.class, new Approve("t1"));
        bank.advance(WITHIN.plusSeconds(1));

        assertDone(LARGE);
    }

    @Test
    void aFinishedTransferDeletesItselfAndALaterRetryPaysNothing() {
        start("bob", 10);
        assertDone(10);

        bank.advance(Transfer.RETENTION);
        start("bob", 10);
        bank.deliverAll();

        assertEquals(Map.of(), bank.states(Transfer.class));
        assertEquals(GIFT_CENTS - 10, bank.state(Account.class, "ann").cents());
    }

    @Test
    void noOrderOfMessagesAndDeadlinesChangesTheTotal() {
        MachineCheck.ofEntities(Account::new, Transfer::new)
                .commands(BankTest::any)
                .invariant(BankTest::isExact)
                .seeds(2)
                .run();
    }

    /** While no message is in flight, each cent is in an account or in a held transfer. */
    private static boolean isExact(EntityRun all) {
        var accounts = all.states(Account.class).values();
        long booked = accounts.stream().mapToLong(Account.State::cents).sum();
        long held =
                all.states(Transfer.class).values().stream()
                        .filter(transfer -> transfer.status() == Status.HELD)
                        .mapToLong(transfer -> transfer.order().cents())
                        .sum();
        return booked + held == accounts.size() * GIFT_CENTS;
    }

    private static Object any(RandomGenerator random) {
        String id = "t" + random.nextInt(20);
        String from = "a" + random.nextInt(6);
        String to = "a" + random.nextInt(7);
        Duration within = Duration.ofMillis(1L << random.nextInt(20));
        return switch (random.nextInt(5)) {
            case 0 -> new Open(from);
            case 1, 2 -> new Approve(id);
            default -> new Start(id, from, to, random.nextLong(GIFT_CENTS), within);
        };
    }

    /** The id is also the idempotency key, as in {@link Web}. */
    private void start(String to, long cents) {
        bank.submit(Transfer.class, new Start("t1", "ann", to, cents, WITHIN), "t1");
    }

    private void assertDone(long cents) {
        assertResult(Status.DONE, cents);
    }

    private void assertFailed(String failure) {
        assertResult(Status.FAILED, 0);
        assertEquals(failure, bank.state(Transfer.class, "t1").failure());
    }

    private void assertResult(Status status, long movedCents) {
        bank.deliverAll();
        assertEquals(status, bank.state(Transfer.class, "t1").status());
        assertEquals(GIFT_CENTS - movedCents, bank.state(Account.class, "ann").cents());
        assertEquals(GIFT_CENTS + movedCents, bank.state(Account.class, "bob").cents());
    }
}
