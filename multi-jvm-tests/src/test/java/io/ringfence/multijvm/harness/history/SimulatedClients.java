package io.ringfence.multijvm.harness.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;

/**
 * Generates a history from a seed that is linearizable by construction: each operation takes effect
 * on a single variable, between its invocation and its return.
 */
final class SimulatedClients {
    private static final int OPEN_PERCENT = 4;
    private static final int STEP_NANOS = 1_000;

    /** A client's next operation, and when it takes effect. */
    private record Turn(String client, long invoked, long effect, long returned) {}

    private final Random random;
    private final List<Operation> operations = new ArrayList<>();
    private final PriorityQueue<Turn> turns =
            new PriorityQueue<>(Comparator.comparingLong(Turn::effect));
    private String value;
    private long version;
    private long lastIndex;
    private long lastSeen;

    private SimulatedClients(long seed) {
        this.random = new Random(seed);
    }

    static List<Operation> run(long seed, int clients, int operations) {
        SimulatedClients simulated = new SimulatedClients(seed);
        for (int i = 0; i < clients; i++) simulated.plan("c" + i, 0);
        while (simulated.operations.size() < operations) simulated.turn();
        return simulated.operations;
    }

    private void plan(String client, long after) {
        long invoked = after + 1 + random.nextInt(STEP_NANOS);
        long effect = invoked + random.nextInt(STEP_NANOS);
        turns.add(new Turn(client, invoked, effect, effect + random.nextInt(STEP_NANOS)));
    }

    private void turn() {
        Turn turn = turns.remove();
        Call call = call();
        boolean open = random.nextInt(100) < OPEN_PERCENT;
        boolean lost = open && random.nextBoolean();
        Result result = lost ? null : take(call);
        operations.add(
                open
                        ? Operation.open(turn.client(), Scene.KEY, call, "lost", turn.invoked())
                        : new Operation(
                                turn.client(),
                                Scene.KEY,
                                call,
                                result,
                                turn.invoked(),
                                turn.returned()));
        plan(turn.client(), turn.returned());
    }

    private Call call() {
        int choice = random.nextInt(10);
        if (choice < 4) return new Call.Get();
        if (choice == 4) return new Call.Delete(guard());
        return new Call.Put("v" + operations.size(), guard());
    }

    /** Picks a recent version, so that conditions often hold and often fail. */
    private Guard guard() {
        int choice = random.nextInt(6);
        if (choice == 0) return Guard.absent();
        return choice < 4 || lastSeen == Guard.ABSENT ? Guard.none() : Guard.version(lastSeen);
    }

    private long current() {
        return value == null ? Guard.ABSENT : version;
    }

    private Result take(Call call) {
        if (random.nextInt(3) > 0) lastSeen = current();
        if (call instanceof Call.Put put) return put(put);
        if (call instanceof Call.Delete delete) return delete(delete);
        return value == null ? new Result.Missing() : new Result.Found(value, version);
    }

    private Result put(Call.Put put) {
        lastIndex += 1 + random.nextInt(3);
        if (!put.guard().holds(current())) return new Result.Refused(current());
        value = put.value();
        version = lastIndex;
        return new Result.Stored(version);
    }

    private Result delete(Call.Delete delete) {
        if (!delete.guard().holds(current())) return new Result.Refused(current());
        if (value == null) return new Result.Missing();
        value = null;
        return new Result.Deleted(version);
    }
}
