package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** A state machine with a bug that only a command with the right token reaches. */
class ReachedKindsTest {
    sealed interface Command {}

    record Claim() implements Command {}

    record Renew(long token) implements Command {}

    record Release() implements Command {}

    sealed interface Event {}

    record Claimed(long token) implements Event {}

    record Renewed() implements Event {}

    record Released() implements Event {}

    record Lease(long token, long renewed) {}

    static class Leases implements EventSourced<Lease, Command, Event, Boolean> {
        @Override
        public Lease empty() {
            return new Lease(-1, 0);
        }

        @Override
        public Decision<Event, Boolean> decide(Lease lease, Context context, Command command) {
            if (command instanceof Renew c) {
                return c.token() == lease.token()
                        ? Decision.persist(new Renewed(), true)
                        : Decision.reply(false);
            }
            return Decision.persist(
                    command instanceof Claim
                            ? new Claimed(context.entryId().index().value())
                            : new Released(),
                    true);
        }

        @Override
        public Lease apply(Lease lease, Event event) {
            if (event instanceof Claimed e) return new Lease(e.token(), 0);
            return event instanceof Renewed ? new Lease(lease.token(), renewal(lease)) : empty();
        }

        long renewal(Lease lease) {
            return lease.renewed() + 1;
        }
    }

    static final class ReadsTheClock extends Leases {
        @Override
        long renewal(Lease lease) {
            return System.nanoTime();
        }
    }

    /** The same bug, in a state machine whose log contains commands. */
    static final class OfCommands implements StateMachine<Lease, Command, Boolean> {
        @Override
        public Lease empty() {
            return new Lease(-1, 0);
        }

        @Override
        public Applied<Lease, Boolean> apply(Lease lease, Context context, Command command) {
            if (!(command instanceof Renew c)) {
                return new Applied<>(new Lease(context.entryId().index().value(), 0), true);
            }
            return new Applied<>(
                    c.token() == lease.token() ? new Lease(c.token(), System.nanoTime()) : lease,
                    true);
        }

        @Override
        public Codec<Command, Boolean> codec() {
            return JsonCodec.of(Command.class, Boolean.class);
        }

        @Override
        public SnapshotCodec<Lease> snapshots() {
            return JsonCodec.snapshots(Lease.class);
        }
    }

    private static Command blind(RandomGenerator random) {
        return random.nextBoolean() ? new Claim() : new Renew(random.nextLong());
    }

    private static Command seeing(Lease lease, RandomGenerator random) {
        return random.nextBoolean() ? new Claim() : new Renew(lease.token());
    }

    @Test
    void theKindsThatWereNeverReachedAreNamed() {
        assertThatThrownBy(
                        MachineCheck.of(ReadsTheClock::new)
                                        .commands(ReachedKindsTest::blind)
                                        .seeds(2)
                                        .requireAllKinds()
                                ::run)
                .hasMessageContaining(
                        "never reached the commands Release, and the events Renewed, Released");
    }

    @Test
    void aGeneratorThatSeesTheStateFindsTheBug() {
        assertThatThrownBy(
                        MachineCheck.of(ReadsTheClock::new)
                                        .commands(ReachedKindsTest::seeing)
                                        .seeds(2)
                                ::run)
                .hasMessageStartingWith("does not hold")
                .hasMessageContaining("read a clock");
        assertThatThrownBy(
                        MachineCheck.of(OfCommands::new).commands(ReachedKindsTest::seeing).seeds(2)
                                ::run)
                .hasMessageStartingWith("does not hold")
                .hasMessageContaining("read a clock");
    }

    @Test
    void exemptKindsNeedNotBeReached() {
        assertThatThrownBy(
                        MachineCheck.of(Leases::new)
                                        .commands(ReachedKindsTest::seeing)
                                        .seeds(2)
                                        .requireAllKinds(Release.class)
                                ::run)
                .hasMessageContaining("never reached the events Released.");
    }
}
