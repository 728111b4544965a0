package io.ringfence.machines;

import io.ringfence.api.Reservation;
import io.ringfence.machines.EphemeralCommand.NextExpiry;
import java.util.Optional;

/**
 * The timestamps that a leader of {@link Suite} has reserved. It also serves {@link ListLeases},
 * and makes a read of an expired key wait for the entry that removes the key. That entry is due
 * anyway, and makes the removal final for all later reads.
 */
record SuiteReservation(Reservation<Long, TimestampCommand, TimestampReply> timestamps)
        implements Reservation<Suite.State, SuiteCommand, SuiteReply> {
    @Override
    public Optional<Use<Suite.State, SuiteCommand, SuiteReply>> use(
            Suite.State state, long timeMillis, SuiteCommand query) {
        return use(state, timeMillis, timeMillis, query);
    }

    @Override
    public Optional<Use<Suite.State, SuiteCommand, SuiteReply>> use(
            Suite.State state, long timeMillis, long steadyMillis, SuiteCommand query) {
        if (query instanceof ListLeases q) {
            return reply(LeaseListing.of(state.leases(), steadyMillis, q));
        }
        if (query instanceof NextExpiry) {
            return reply(SuiteMachine.nextExpiry(state, timeMillis - steadyMillis));
        }
        if (EphemeralKeys.showsExpired(state, steadyMillis, query)) {
            return Optional.of(new Use<>(Optional.empty(), this, Optional.of(new NextExpiry())));
        }
        if (!(query instanceof TimestampCommand q)) return Optional.empty();
        return timestamps.use(state.nextTimestamp(), timeMillis, q).map(SuiteReservation::ofSuite);
    }

    private Optional<Use<Suite.State, SuiteCommand, SuiteReply>> reply(SuiteReply reply) {
        return Optional.of(new Use<>(Optional.of(reply), this, Optional.empty()));
    }

    private static Use<Suite.State, SuiteCommand, SuiteReply> ofSuite(
            Use<Long, TimestampCommand, TimestampReply> use) {
        return new Use<>(
                use.reply().map(reply -> reply),
                new SuiteReservation(use.left()),
                use.reserve().map(command -> command));
    }

    @Override
    public SuiteReservation plus(SuiteReply reserved) {
        return reserved instanceof TimestampReply more
                ? new SuiteReservation(timestamps.plus(more))
                : this;
    }
}
