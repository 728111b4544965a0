package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** A simulated operator who requests random membership changes. */
final class SimMembers implements SimFeature {
    /** With too many voters, faults would rarely take out a quorum. */
    private static final int VOTERS_MAX = 5;

    private final Simulation run;
    private final SplittableRandom chance;
    private final List<SimNode> nodes;
    private final boolean active;
    private final boolean demotes;
    private final int stepsPerChange;
    private Optional<MemberChange> last = Optional.empty();

    SimMembers(Simulation run) {
        this.run = run;
        this.chance = run.draws().of("members");
        this.nodes = run.nodes();
        this.active = run.draws().has("membership changes", 100) && run.settings().joiners() > 0;
        this.demotes = run.draws().has("demotions", 40);
        this.stepsPerChange = chance.nextInt(4) == 0 ? 6 : 30;
    }

    @Override
    public void onFaultyStep() {
        if (!active || chance.nextInt(stepsPerChange) != 0) return;
        for (SimNode n : nodes) {
            if (!n.serves() || !run.runs(n) || !run.process(n).takesRequests()) continue;
            run.change(n, next(n.leader.replication().orElseThrow().membership().members()));
        }
    }

    /** A new change, or sometimes the last one again, like a client that retries. */
    private MemberChange next(Members now) {
        if (last.isPresent() && chance.nextInt(6) == 0) return last.get();
        last = Optional.of(sensible(now));
        return last.get();
    }

    private MemberChange sensible(Members now) {
        List<ReplicaId> voters = new ArrayList<>(now.voters().keySet());
        List<ReplicaId> learners = new ArrayList<>(now.learners().keySet());
        List<ReplicaId> strangers = new ArrayList<>();
        for (SimNode n : nodes) if (!now.all().contains(n.id)) strangers.add(n.id);
        if (demotes && chance.nextInt(5) == 0) return new MemberChange.Demote(one(voters));
        int dice = chance.nextInt(10);
        if (dice < 4 && !learners.isEmpty() && voters.size() < VOTERS_MAX) {
            return new MemberChange.Promote(some(learners));
        }
        if (dice < 6 && !strangers.isEmpty()) return new MemberChange.Add(some(strangers));
        if (dice < 8 && !(learners.isEmpty() && strangers.isEmpty())) {
            ReplicaId with = one(learners.isEmpty() ? strangers : learners);
            return new MemberChange.Replace(one(voters), with);
        }
        if (voters.size() == 1 && learners.isEmpty()) {
            return strangers.isEmpty()
                    ? new MemberChange.Remove(some(voters))
                    : new MemberChange.Add(some(strangers));
        }
        boolean voter = learners.isEmpty() || (voters.size() > 1 && chance.nextBoolean());
        List<ReplicaId> leaving = voter ? voters.subList(1, voters.size()) : learners;
        return new MemberChange.Remove(some(leaving));
    }

    private ReplicaId one(List<ReplicaId> of) {
        return of.get(chance.nextInt(of.size()));
    }

    private SortedSet<ReplicaId> some(List<ReplicaId> of) {
        SortedSet<ReplicaId> some = new TreeSet<>();
        some.add(one(of));
        if (chance.nextInt(3) == 0) some.add(one(of));
        return some;
    }
}
