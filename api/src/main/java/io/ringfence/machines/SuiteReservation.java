package io.ringfence.machines;

import io.ringfence.api.Reservation;
import io.ringfence.machines.EphemeralCommand.NextExpiry;
import java.util.Optional;

/**
 * The timestamps that a leader of {@link Suite} has reserved. Only a reservation receives the
 * leader's clock, so it also serves {@link ListLeases} and {@link NextExpiry}, which consume no
 * timestamps.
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
        return new SuiteReservation(timestamps.plus((TimestampReply) reserved));
    }
}
