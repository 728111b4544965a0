package io.ringfence.machines;

import io.ringfence.api.Reservation;
import java.util.Optional;

/**
 * The timestamps that a leader of {@link Suite} has reserved. Only a reservation receives the
 * leader's clock, so it also serves {@link ListLeases}, which consumes no timestamps.
 */
record SuiteReservation(Reservation<Long, TimestampCommand, TimestampReply> timestamps)
        implements Reservation<Suite.State, SuiteCommand, SuiteReply> {
    @Override
    public Optional<Use<Suite.State, SuiteCommand, SuiteReply>> use(
            Suite.State state, long timeMillis, SuiteCommand query) {
        if (query instanceof ListLeases q) {
            LeaseListing held = LeaseListing.of(state.leases(), timeMillis, q);
            return Optional.of(new Use<>(Optional.of(held), this, Optional.empty()));
        }
        if (!(query instanceof TimestampCommand q)) return Optional.empty();
        return timestamps.use(state.nextTimestamp(), timeMillis, q).map(SuiteReservation::ofSuite);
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
