package io.ringfence.protocol.internal.simulation;

import static io.ringfence.protocol.internal.simulation.TimeLedger.LATE_MILLIS_MAX;
import static io.ringfence.protocol.internal.simulation.TimeLedger.ROUNDING_MILLIS;
import static io.ringfence.protocol.internal.simulation.TimeLedger.TTL_MILLIS;

import io.ringfence.api.Applied;
import io.ringfence.api.Context;
import io.ringfence.machines.Lease;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.LeaseReply;
import io.ringfence.machines.LeaseTerm;
import io.ringfence.machines.WriterLease;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.session.Sessions;
import io.ringfence.protocol.internal.simulation.TimeLedger.Stamped;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.pcollections.TreePMap;

/**
 * A lease and a session along one log, by the real state machines. With every command a new client
 * tries to acquire the lease, which it never renews, and one client uses its session.
 *
 * @param granted the entry that granted the lease; null before the first
 * @param heldUntilMillis the real time until which that holder counts on the lease
 * @param used the last entry that used the session; null before the first
 */
record TtlModel(
        TreePMap<String, Lease> leases,
        Stamped granted,
        long heldUntilMillis,
        Sessions sessions,
        Stamped used) {
    static final TtlModel NONE =
            new TtlModel(WriterLease.machine().empty(), null, 0, Sessions.NONE, null);

    private static final SessionLimits LIMITS = new SessionLimits(TTL_MILLIS, 1, 1, 1);

    TtlModel after(Stamped e, long driftPerMille, long correctionMillis, Consumer<String> count) {
        long driftMillis = TTL_MILLIS * driftPerMille / 1_000 + ROUNDING_MILLIS + correctionMillis;
        Sessions renewed = useSession(e, driftMillis);
        Context context = new Context(e.id(), e.stampMillis(), 1, e.steadyMillis(), Map.of());
        Applied<TreePMap<String, Lease>, LeaseReply> applied =
                WriterLease.machine()
                        .apply(
                                leases,
                                context,
                                new LeaseCommand.Acquire("job", e.id().toString(), TTL_MILLIS));
        if (!(applied.reply() instanceof LeaseReply.Granted grant)) {
            checkStillHeld(e);
            return new TtlModel(leases, granted, heldUntilMillis, renewed, e);
        }
        if (granted != null) {
            checkOneHolder(e, driftMillis);
            count.accept("leases granted again");
        }
        LeaseTerm term = LeaseTerm.of(TimeUnit.MILLISECONDS.toNanos(e.sinceMillis()), grant);
        long until = TimeUnit.NANOSECONDS.toMillis(term.untilNanos());
        return new TtlModel(applied.state(), e, until, renewed, e);
    }

    /** A holder allows for a drift of 1%. Only what exceeds that is excused. */
    private void checkOneHolder(Stamped e, long driftMillis) {
        long excused =
                e.excusedMillis()
                        - granted.excusedMillis()
                        + Math.max(0, driftMillis - TTL_MILLIS / 100);
        Ledger.check(
                e.realMillis() + excused >= heldUntilMillis,
                "a lease has one holder",
                "granted again while its holder counts on it",
                granted,
                e);
    }

    private void checkStillHeld(Stamped e) {
        long stepsMillis = e.stampMillis() - e.steadyMillis();
        long endMillis = granted.steadyMillis() + TTL_MILLIS + stepsMillis;
        Ledger.check(
                !e.timely() || e.realMillis() <= endMillis + LATE_MILLIS_MAX,
                "an abandoned lease ends",
                "still held after its TTL and all steps",
                granted,
                e);
    }

    /** Opens another session when the last one has expired. */
    private Sessions useSession(Stamped e, long driftMillis) {
        if (used != null) {
            InSession command = new InSession(sessions.all().get(0).id(), 1, 1);
            Sessions.Verdict verdict = sessions.admit(command, e.steadyMillis());
            if (verdict instanceof Sessions.Verdict.Execute) return verdict.after();
            long idle =
                    e.realMillis() - used.sinceMillis() + e.excusedMillis() - used.excusedMillis();
            Ledger.check(
                    idle + driftMillis >= TTL_MILLIS,
                    "a session in use never expires",
                    "expired",
                    used,
                    e);
        }
        return Sessions.NONE.open(e.id(), e.steadyMillis(), LIMITS, false).after();
    }
}
