package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.leader.ClockRates;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Moment;
import java.util.List;
import java.util.SplittableRandom;

/** Both clocks of one node at a time run fast or slow, as when chrony corrects them. */
final class SimClockRates implements SimFeature {
    /** The default limit of chrony. */
    private static final int SLEW_PER_MILLE = 83;

    private static final long WATCHED_MILLIS = 6_000;

    private static final long FORGOTTEN_MILLIS = 30_000;

    /** The allowance for the round trips of a calm network. */
    private static final long TRIP_MILLIS = 60;

    private final Simulation run;
    private final SplittableRandom chance;
    private final boolean active;

    /** Null while all rates are right. */
    private SimNode wrong;

    private long slewedAtMillis;

    SimClockRates(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("rates");
        this.active = run.draws().has("wrong rates", 20);
    }

    @Override
    public void onStep() {
        long elapsed = run.time().millis() - slewedAtMillis;
        if (wrong == null || elapsed < 250) return;
        slewedAtMillis += elapsed;
        run.stepWallClock(wrong, elapsed * wrong.host.driftPerMille / 1_000);
    }

    /** Together with drift, two clocks would differ by more than a read lease tolerates. */
    @Override
    public void onFaultyStep() {
        if (!active || run.draws().features().get("drift") || chance.nextInt(150) != 0) return;
        correct();
        SimNode any = run.nodes().get(chance.nextInt(run.nodes().size()));
        slew(chance.nextBoolean() ? run.leader().orElse(any) : any);
    }

    @Override
    public void heal(List<SimNode> nodes) {
        correct();
    }

    @Override
    public void afterHealing() {
        List<SimNode> voters = run.voters();
        if (!active || voters.size() < 3) return;
        SimNode leader = run.leader().orElse(null);
        if (leader == null) return;
        run.nodes().forEach(n -> run.drift(n, 0));
        LeaderId id = leader.leader.id();
        long heartbeat = run.settings().leader().heartbeatMillis();
        run.pass(2 * heartbeat);
        run.require("earlier rates are forgotten", FORGOTTEN_MILLIS, () -> hasForgotten(leader));
        slew(chance.nextInt(4) == 0 ? voters.get(chance.nextInt(voters.size())) : leader);
        if (leader.serves()) watch(leader, id, heartbeat / 8 + TRIP_MILLIS);
        correct();
    }

    private static boolean hasForgotten(SimNode leader) {
        if (!leader.serves()) return true;
        ClockRates rates = leader.leader.replication().orElseThrow().rates();
        return Math.abs(rates.ownGainMillis()) < TRIP_MILLIS / 2
                && rates.others().values().stream()
                        .allMatch(rate -> Math.abs(rate.gainMillis()) < TRIP_MILLIS / 2);
    }

    /** A lead that is slewed away may slow steady time by 1%. */
    private void watch(SimNode leader, LeaderId id, long slackMillis) {
        long start = run.time().millis();
        long steadyAtStart = steadyMillis(leader);
        while (run.time().millis() - start < WATCHED_MILLIS) {
            run.pass(run.stepMillis());
            if (!leader.serves() || !leader.leader.id().equals(id)) return;
            long elapsed = run.time().millis() - start;
            long gained = steadyMillis(leader) - steadyAtStart - elapsed;
            Ledger.check(
                    gained <= slackMillis && gained >= -slackMillis - elapsed / 100,
                    "steady time has a majority's rate",
                    "milliseconds gained, and elapsed",
                    gained,
                    elapsed);
        }
        run.count("wrong rates outvoted");
    }

    private static long steadyMillis(SimNode n) {
        Moment now = new Moment(n.host.nowMillis, n.host.wallMillis);
        return LeaderRules.timeMillis(LeaderRules.at(n.leader, now))
                - n.leader.replication().orElseThrow().log().stepsMillis();
    }

    private void slew(SimNode n) {
        wrong = n;
        slewedAtMillis = run.time().millis();
        run.drift(n, chance.nextBoolean() ? SLEW_PER_MILLE : -SLEW_PER_MILLE);
    }

    private void correct() {
        if (wrong != null) run.drift(wrong, 0);
        wrong = null;
    }
}
