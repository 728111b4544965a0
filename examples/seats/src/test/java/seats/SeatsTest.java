package seats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringfence.outbox.Outbox;
import io.ringfence.testkit.MachineCheck;
import io.ringfence.testkit.MachineRun;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import seats.Seats.Changed;
import seats.Seats.Command;
import seats.Seats.Confirm;
import seats.Seats.Hold;
import seats.Seats.Status;

class SeatsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final MachineRun<Seats.State, Command, Changed, Seats.Plan> run =
            MachineRun.of(new Seats());

    private static List<Status> statuses(List<Changed> events) {
        return events.stream().map(event -> event.seat().status()).toList();
    }

    @Test
    void aHoldExpires() {
        run.submit(new Hold("A1", "Ann", 60));

        assertEquals(List.of(), run.advance(MINUTE.minusMillis(1)));
        assertEquals(List.of(Status.FREE), statuses(run.advance(Duration.ofMillis(1))));
        assertThrows(IllegalArgumentException.class, () -> run.submit(new Confirm("A1", "Ann")));
    }

    @Test
    void aConfirmedSeatIsChargedAndDoesNotExpire() throws Exception {
        run.submit(new Hold("A1", "Ann", 60));
        run.submit(new Confirm("A1", "Ann"));
        assertEquals(Map.of(), run.timers());

        run.deliver(
                Outbox.each(
                        Seats.PAYMENTS,
                        next -> Optional.of(new Seats.Charged(next.event().id(), true))));

        assertEquals(
                List.of(Status.HELD, Status.CONFIRMED, Status.SOLD),
                statuses(run.published(Seats.HISTORY)));
    }

    @Test
    void theLimitOfThreeHoldsSurvivesARestart() {
        for (String seat : List.of("A1", "A2", "A3")) run.submit(new Hold(seat, "Ann", 60));

        assertThrows(
                IllegalArgumentException.class,
                () -> run.restart().submit(new Hold("A4", "Ann", 60)));
    }

    @Test
    void holdsOfTheFirstVersionGetTheirTimersByOneCommand() {
        run.atVersion(1).submit(new Hold("A1", "Ann", 60));
        assertEquals(Map.of(), run.timers());

        run.atVersion(2).submit(new Seats.ScheduleHolds());

        assertEquals(Map.of("A1", run.now().plus(MINUTE)), run.timers());
    }

    @Test
    void theStateMachineCanBeReplicated() {
        MachineCheck.of(Seats::new).commands(SeatsTest::any).seeds(2).run();
    }

    private static Command any(RandomGenerator random) {
        String seat = "A" + random.nextInt(6);
        String customer = "Customer " + random.nextInt(2);
        return switch (random.nextInt(4)) {
            case 0 -> new Confirm(seat, customer);
            case 1 -> new Seats.Charged(seat, random.nextInt(8) == 0);
            default -> new Hold(seat, customer, random.nextInt(600));
        };
    }
}
