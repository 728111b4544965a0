package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.leader.LeaderLines;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Membership;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MessageLines;
import io.ringfence.protocol.internal.replica.Mutant;
import io.ringfence.protocol.internal.replica.ReplicaLines;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.Failure;
import io.ringfence.protocol.internal.values.Invariants;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A data-driven interaction test, like etcd's. Each stanza has commands, then {@code ----}, then
 * the exact output; {@code protocol/testdata/README.md} lists the commands.
 */
final class Script {
    private static final Pattern LEADER_NAME = Pattern.compile("\\br\\d+-[0-9a-z]{6,}\\b");
    private static final Pattern NONCE = Pattern.compile("(?<=\\bnonce=)\\d{6,}\\b");
    private static final Pattern NAMED =
            Pattern.compile("(?m)^(?:say |name |given .*vote=)(L\\d+)\\b");

    private final Map<String, String> aliases = new LinkedHashMap<>();
    private final Map<String, String> nonces = new LinkedHashMap<>();
    private final TreeSet<String> names = new TreeSet<>();
    private final ScriptShelf shelf = new ScriptShelf();
    private final List<String> output = new ArrayList<>();
    private SimCluster world;
    private ScriptSuccessors successors;
    private boolean quiet;
    private long chance;

    /** The script with the output that its commands give now. */
    static String run(String text) {
        Script script = new Script();
        NAMED.matcher(text).results().forEach(m -> script.names.add(m.group(1)));
        StringBuilder result = new StringBuilder();
        boolean skipping = false;
        List<String> stanza = new ArrayList<>();
        for (String line : text.split("\n", -1)) {
            if (skipping && !line.isEmpty()) continue;
            skipping = false;
            if (line.equals("----")) {
                result.append("----\n").append(script.play(stanza));
                stanza.clear();
                skipping = true;
                continue;
            }
            if (!line.isBlank() && !line.startsWith("#")) stanza.add(line);
            result.append(line).append('\n');
        }
        if (!stanza.isEmpty()) throw new IllegalArgumentException("no ---- after " + stanza);
        return result.toString().stripTrailing() + "\n";
    }

    private String play(List<String> stanza) {
        output.clear();
        quiet = false;
        for (String command : stanza) {
            try {
                execute(command.trim().split("\\s+"));
            } catch (PropertyViolation | Invariants.Violation e) {
                output.add("VIOLATION " + e.getMessage());
            }
        }
        StringBuilder text = new StringBuilder();
        for (String line : output) text.append(aliased(line)).append('\n');
        return output.isEmpty() ? "(nothing)\n" : text.toString();
    }

    /**
     * Renames leaders to L1, L2 … in order of appearance, unless the script names them itself, and
     * pre-vote nonces to n1, n2 …
     */
    private String aliased(String line) {
        String named = LEADER_NAME.matcher(line).replaceAll(m -> leaderAlias(m.group()));
        return NONCE.matcher(named).replaceAll(m -> nonceAlias(m.group()));
    }

    private String leaderAlias(String leader) {
        String known = aliases.get(leader);
        if (known != null) return known;
        int next = aliases.size() + 1;
        while (names.contains("L" + next)) next++;
        names.add("L" + next);
        aliases.put(leader, "L" + next);
        return "L" + next;
    }

    private String nonceAlias(String nonce) {
        return nonces.computeIfAbsent(nonce, n -> "n" + (nonces.size() + 1));
    }

    private void print(String line) {
        if (!quiet) output.add(line);
    }

    private void execute(String[] w) {
        switch (w[0]) {
            case "replicas" -> create(SafetyRules.ALL, w, 1);
            case "mutant" -> create(Mutant.valueOf(w[1]).rules(), w, 2);
            case "quiet" -> quiet = true;
            case "loud" -> quiet = false;
            case "given" -> nodes(w[1]).forEach(n -> ScriptGiven.write(world, n, w));
            case "recover" -> nodes(w[1]).forEach(world.lifecycle()::start);
            case "crash" -> nodes(w[1]).forEach(world.lifecycle()::crash);
            case "restart" -> world.lifecycle().restart(node(w[1]), " (restarted)");
            case "stumble" -> nodes(w[1]).forEach(world.lifecycle()::failJournal);
            case "poison" ->
                    world.leaders()
                            .tell(
                                    node(w[1]),
                                    new Local.LocalReplicaFailed(new Failure.Permanent("broken")));
            case "fill" -> nodes(w[1]).forEach(n -> n.host.full = true);
            case "heap", "disk" ->
                    node(w[1])
                            .host
                            .report(HeapLevel.of(Integer.parseInt(w[2])), w[0].equals("disk"));
            case "limit-log" ->
                    nodes(w[1])
                            .forEach(n -> n.logLimit = new LogLimit(Long.parseLong(w[2]), false));
            case "slow-snapshots" ->
                    nodes(w[1]).forEach(n -> n.taker.millis = Long.parseLong(w[2]));
            case "file" -> node(w[1]).hasFile = true;
            case "store-timers" -> world.ledger().decisions().storedTimers().activate();
            case "timers-by-key" -> world.ledger().decisions().effects().owners().activate();
            case "feed" -> world.ledger().decisions().consumers().activate();
            case "declare" -> node(w[1]).declare(Integer.parseInt(w[2]));
            case "consume", "operate" ->
                    world.calls()
                            .feed(node(w[1]), w[0].equals("operate"), w[2], Long.parseLong(w[3]));
            case "break-read" -> world.ledger().decisions().reads().failNext(true);
            case "mend-read" -> world.ledger().decisions().reads().failNext(false);
            case "hide-log-limit" -> node(w[1]).hidesLogLimit = true;
            case "break-snapshots" -> nodes(w[1]).forEach(n -> n.snapshotsFail = true);
            case "mend-snapshots" -> nodes(w[1]).forEach(n -> n.snapshotsFail = false);
            case "hang" -> node(w[1]).host.hangs = true;
            case "unhang" -> node(w[1]).host.hangs = false;
            case "free" -> nodes(w[1]).forEach(n -> n.host.full = false);
            case "arm" -> node(w[1]).crash = crash(w[2]);
            case "alter" -> world.faults().alter(node(w[1]));
            case "miscount" -> node(w[1]).faultyApply = true;
            case "correct" -> node(w[1]).faultyApply = false;
            case "deploy" ->
                    node(w[1]).release =
                            new SimRelease(
                                    Integer.parseInt(w[2]),
                                    Boolean.parseBoolean(w[3]),
                                    Boolean.parseBoolean(w[4]),
                                    Boolean.parseBoolean(w[5]));
            case "activate" -> world.calls().activate(node(w[1]));
            case "close-kind" -> world.calls().closeKind(node(w[1]), Boolean.parseBoolean(w[2]));
            case "misapply" -> world.faults().misapply(node(w[1]));
            case "flip" ->
                    world.faults()
                            .flip(
                                    node(w[1]),
                                    Integer.parseInt(w[2]),
                                    w.length > 3 ? w[3] : "newest");
            case "fail" -> world.faults().fail(node(w[1]));
            case "give-back" -> world.faults().restoreOldDisk(node(w[1]));
            case "damage" -> node(w[1]).damaged = true;
            case "work" -> work(w);
            case "flow" -> flow();
            case "store" -> print(w[1] + " stores" + node(w[1]).store.describe());
            case "found-anew" -> world.lifecycle().makeRecoverySource(node(w[1]));
            case "lost" -> lost(w);
            case "present" -> world.leaders().tell(node(w[1]), ScriptGiven.present(w));
            case "resigned" -> world.leaders().tell(node(w[1]), ScriptGiven.resigned(w));
            case "wipe" -> world.lifecycle().wipe(node(w[1]));
            case "successors" -> successors.name(Arrays.stream(w).skip(1).map(this::node).toList());
            case "lead" -> lead(w);
            case "name" -> aliases.put(node(w[2]).leader.id().name(), w[1]);
            case "unlead" -> world.leaders().stop(node(w[1]));
            case "tick" -> tick(w);
            case "cut" -> cut(w[1]);
            case "heal" -> heal(w);
            case "elapse" -> world.hosts().elapse(Long.parseLong(w[1]));
            case "drift" -> node(w[1]).host.driftPerMille = Integer.parseInt(w[2]);
            case "step-clock" ->
                    nodes(w[1]).forEach(n -> n.host.stepWallClock(Long.parseLong(w[2])));
            case "suspend" ->
                    node(w[1]).host.suspendedUntilMillis =
                            world.hosts().realMillis() + Long.parseLong(w[2]);
            case "propose" -> propose(w);
            case "propose-in-session" -> world.calls().proposeInSession(node(w[1]));
            case "mark" -> world.calls().mark(node(w[1]), Index.ZERO);
            case "purge" -> world.calls().mark(node(w[1]), Index.of(Long.parseLong(w[2])));
            case "promote" -> world.calls().promote(node(w[1]));
            case "change" -> world.calls().change(node(w[1]), ScriptGiven.change(w));
            case "members" -> print(ScriptGiven.members(node(w[1])));
            case "object" -> nodes(w[1]).forEach(n -> world.ledger().consents().object(n.id));
            case "init" -> world.ledger().consents().init(node(w[1]).id);
            case "joins" -> nodes(w[1]).forEach(n -> n.joins = true);
            case "founds" -> nodes(w[1]).forEach(n -> n.joins = false);
            case "read" -> world.calls().read(node(w[1]));
            case "read-by-lease" -> readByLease(w);
            case "hold-requests" -> world.leaders().tell(node(w[1]), new Local.Hold());
            case "release-requests" -> world.leaders().tell(node(w[1]), new Local.Release());
            case "end-lease" -> world.leaders().tell(node(w[1]), new Local.EndLease());
            case "say" -> ScriptGiven.say(world, w);
            case "settle" -> settle();
            case "mend" -> mend(node(w[1]));
            case "log" -> print(ScriptGiven.log(node(w[1])));
            case "stamps" -> print(ScriptGiven.stamps(node(w[1])));
            case "late" ->
                    print("late answers at " + w[1] + ": " + node(w[1]).leader.lateAnswers());
            case "show" -> show(w.length > 1 ? voters() : world.nodes().keySet());
            case "network" -> world.links().inFlight().forEach(p -> print(packet(p)));
            default -> network(w);
        }
    }

    /** {@code replicas N [hasty] [snapshots=5/2]}; {@code mutant NAME N …}: all rules but one. */
    private void create(SafetyRules rules, String[] w, int count) {
        boolean stopped = w[w.length - 1].equals("stopped");
        String[] words = stopped ? Arrays.copyOf(w, w.length - 1) : w;
        SimSettings settings = SimSettings.parse(words, count + 1);
        world = new SimCluster(rules, Integer.parseInt(w[count]), settings);
        successors = new ScriptSuccessors(world);
        world.leaders().place(successors);
        if (!stopped) for (SimNode n : world.nodes().values()) world.lifecycle().start(n);
        world.trace().sendTo(this::print);
    }

    private SimNode node(String name) {
        return world.node(ReplicaId.of(name));
    }

    private List<SimNode> nodes(String name) {
        return name.equals("all") ? List.copyOf(world.nodes().values()) : List.of(node(name));
    }

    /** {@code lost r1 [r2]}: all nodes, or only r2, learn that r1 was removed. */
    private void lost(String[] w) {
        if (w.length > 2) world.lifecycle().lost(node(w[1]), node(w[2]));
        else world.lifecycle().lost(node(w[1]));
    }

    /** {@code lead r1 [roster=h:r1,r2]}: the leader's roster may differ from the replicas'. */
    private void lead(String[] w) {
        SimNode n = node(w[1]);
        world.leaders().start(n);
        if (w.length == 2) return;
        LeaderState.Seat seat = n.leader.seat();
        n.leader = LeaderState.blank(ScriptGiven.roster(world, w), n.id, seat.settings());
    }

    /** Restarts a replica's actor from its journal. A leader on that node keeps running. */
    private static SimNode.Crash crash(String name) {
        return SimNode.Crash.valueOf(name.toUpperCase(Locale.ROOT));
    }

    private void tick(String[] w) {
        long millis = w.length > 2 ? Long.parseLong(w[2]) : 100;
        long jump = w.length > 3 ? Long.parseLong(w[3]) : 0;
        for (SimNode n : nodes(w[1])) {
            long bits = w.length > 4 ? Long.parseLong(w[4]) : fresh();
            world.tick(n, millis, jump, bits);
        }
    }

    private long fresh() {
        chance += 0x9E3779B97F4A7C15L;
        return chance >>> 1;
    }

    private void cut(String way) {
        if (way.contains(">")) {
            String[] ends = way.split(">");
            world.links().cut(ReplicaId.of(ends[0]), ReplicaId.of(ends[1]));
            return;
        }
        for (SimNode other : world.nodes().values()) {
            if (other.id.name().equals(way)) continue;
            world.links().cut(other.id, ReplicaId.of(way));
            world.links().cut(ReplicaId.of(way), other.id);
        }
    }

    /** {@code heal [r1>r2]}: all links, or one. */
    private void heal(String[] w) {
        if (w.length == 1) {
            world.links().heal();
            return;
        }
        String[] ends = w[1].split(">");
        world.links().uncut(ReplicaId.of(ends[0]), ReplicaId.of(ends[1]));
    }

    private void readByLease(String[] w) {
        long since = w.length > 2 ? Long.parseLong(w[2]) : 0;
        long jump = w.length > 3 ? Long.parseLong(w[3]) : 0;
        SimOperations.readByLease(world, node(w[1]), since, jump);
    }

    private void propose(String[] w) {
        if (w.length == 2) world.calls().propose(node(w[1]));
        else world.calls().propose(node(w[1]), List.of(w).subList(2, w.length));
    }

    private void network(String[] w) {
        switch (w[0]) {
            case "deliver" -> deliver(w);
            case "next" -> next(w);
            case "hold" -> shelf.hold(world, w);
            case "copy" -> shelf.copy(world, w);
            case "release" -> shelf.release(world, w);
            case "keep" -> world.links().kept().add(world.links().inFlight().get(position(w[1])));
            case "recall" -> world.deliver(world.links().kept().get(position(w[1])));
            case "forget" -> world.links().kept().remove(position(w[1]));
            case "garble" -> world.faults().garble(world.links().inFlight(), position(w[1]));
            case "again" -> world.deliver(world.links().inFlight().get(position(w[1])));
            case "lose" -> lose(w);
            default -> throw new IllegalArgumentException("no command " + String.join(" ", w));
        }
    }

    private static int position(String word) {
        return Integer.parseInt(word.substring(1));
    }

    /** Without arguments, delivers packets until none is in flight. */
    private void deliver(String[] w) {
        if (w.length > 1 && w[1].startsWith("#")) {
            world.deliver(world.links().take(position(w[1])));
            return;
        }
        boolean everything = w.length == 1;
        int next = ScriptShelf.first(world, w);
        for (int i = 0; next >= 0 && i < 10_000; i++) {
            world.deliver(world.links().take(next));
            next = ScriptShelf.first(world, w);
            if (next < 0 && everything && flushCommitIndexes()) next = ScriptShelf.first(world, w);
        }
    }

    private void lose(String[] w) {
        if (w.length > 1 && w[1].startsWith("#")) {
            world.links().take(position(w[1]));
            return;
        }
        for (int next = ScriptShelf.first(world, w);
                next >= 0;
                next = ScriptShelf.first(world, w)) {
            print("  lost: " + packet(world.links().take(next)));
        }
    }

    /** Delivers only the first matching packet. */
    private void next(String[] w) {
        int position = ScriptShelf.first(world, w);
        if (position >= 0) world.deliver(world.links().take(position));
    }

    private static String packet(Packet p) {
        String to = p.toLeader() ? "the leader at " + p.to() : p.to().name();
        return p.from() + " to " + to + ": " + MessageLines.message(p.message());
    }

    /** {@code work r1 2}: runs that many steps of background jobs; without a number, all. */
    private void work(String[] w) {
        int steps = w.length > 2 ? Integer.parseInt(w[2]) : Integer.MAX_VALUE;
        for (SimNode n : nodes(w[1])) {
            int left = steps;
            while (left > 0 && world.snapshots().work(n)) left--;
        }
    }

    private boolean workAll() {
        boolean worked = false;
        for (SimNode n : world.nodes().values()) while (world.snapshots().work(n)) worked = true;
        return worked;
    }

    /** Delivers packets and runs background jobs until none is left. */
    private void flow() {
        for (int i = 0; i < 1_000; i++) {
            boolean moved = !world.links().inFlight().isEmpty();
            while (!world.links().inFlight().isEmpty()) world.deliver(world.links().take(0));
            moved |= flushCommitIndexes();
            if (!workAll() && !moved) return;
        }
    }

    /** Advances time and delivers packets, until a leader serves and the cluster is idle. */
    private void settle() {
        for (int round = 0; round < 500; round++) {
            for (int i = 0; !world.links().inFlight().isEmpty() && i < 200; i++) {
                world.deliver(world.links().take(0));
            }
            workAll();
            boolean serving =
                    world.nodes().values().stream()
                            .anyMatch(n -> n.up && n.leader.phase() == LeaderPhase.SERVING);
            if (serving && round > 20) return;
            for (SimNode n : world.nodes().values()) world.tick(n, 60, 0, fresh());
        }
        print("(no leader serves)");
    }

    /** Heals all faults and starts one leader, after which the group must make progress. */
    private void mend(SimNode localReplica) {
        world.links().heal();
        for (SimNode n : world.nodes().values()) {
            n.crash = SimNode.Crash.NONE;
            if (!n.up) world.lifecycle().start(n);
            if (n.leading) world.leaders().stop(n);
        }
        successors.name(world.nodes().values().stream().filter(n -> n != localReplica).toList());
        world.leaders().start(localReplica);
        settle();
        boolean served = false;
        for (SimNode n : world.nodes().values()) {
            if (!n.leading || n.leader.phase() != LeaderPhase.SERVING) continue;
            world.calls().propose(n, List.of("mended"));
            served = true;
        }
        settle();
        if (!served) throw new PropertyViolation("progress after the heal", "no leader serves");
        for (SimNode n : world.nodes().values()) {
            boolean another = world.quorumCheck().isOutdated(n);
            if (another) throw new PropertyViolation("all voters are named", n + " is not");
        }
    }

    /** The voters according to the serving leader. */
    private Set<ReplicaId> voters() {
        for (SimNode n : world.nodes().values()) {
            if (!n.up || !n.serves()) continue;
            Membership now = n.leader.replication().orElseThrow().membership();
            return now.members().voters().keySet();
        }
        return Set.of();
    }

    private void show(Set<ReplicaId> replicas) {
        for (SimNode n : world.nodes().values()) {
            if (!replicas.contains(n.id)) continue;
            String down = n.up ? "" : " (down)";
            ReplicaState state = n.up ? n.state : n.recovered();
            print(ReplicaLines.replica(state, n.volatileState) + " applied=" + n.applied + down);
            if (n.up && n.leading) {
                print(
                        "  "
                                + LeaderLines.leader(n.leader)
                                + " "
                                + Describe.serving(n.leader.serving()));
            }
        }
    }

    /** Lets leaders send their pending commit indexes; returns false if there are none. */
    private boolean flushCommitIndexes() {
        boolean said = false;
        for (SimNode n : world.nodes().values()) {
            if (!n.up || !n.leading || !LeaderRules.needsFlush(n.leader)) continue;
            LeaderState.Clock now = n.leader.clock();
            world.leaders()
                    .tell(n, new Local.Tick(now.nowMillis(), now.wallMillis(), now.chance()));
            said = true;
        }
        return said;
    }
}
