package io.ringfence.together;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.Partitioned;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.together.Scenario.Fault;
import io.ringfence.together.Scenario.Stop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Takes each job along its route, by timers, messages and outboxes. It counts the visits of each
 * stop, so that one that is lost or repeated shows.
 */
final class Jobs implements Partitioned<Jobs.State, Jobs.Command, Jobs.Visited, Jobs.Reply> {
    /** So many commands {@link Crowd} fill the timers. */
    static final int CROWDS = 26;

    sealed interface Command {
        String key();
    }

    record Visit(String key, int job, int stop, String padding) implements Command {}

    /** Changes nothing, so a full group accepts it. */
    record Echo(String key, String padding) implements Command {}

    /** Schedules or cancels many timers that are never due. */
    record Crowd(String key, int number, boolean schedules) implements Command {}

    record Read(String key) implements Command {}

    record Visited(int job, int stop, String padding) {
        String name() {
            return nameOf(job, stop);
        }
    }

    record State(PMap<String, Integer> visits) {}

    record Reply(Map<String, Integer> visits, String padding) {
        static final Reply NONE = new Reply(Map.of(), "");
    }

    private final Scenario scenario;
    private final Faults faults;
    private final Set<String> parkedKeys = ConcurrentHashMap.newKeySet();

    Jobs(Scenario scenario, Faults faults) {
        this.scenario = scenario;
        this.faults = faults;
    }

    static String nameOf(int job, int stop) {
        return job + "/" + stop;
    }

    Visit visit(int job, int stop, int paddingBytes) {
        return new Visit(scenario.route(job).get(stop).key(), job, stop, "x".repeat(paddingBytes));
    }

    /** Whether a message to that key has ever thrown. */
    boolean hasParked(String key) {
        return parkedKeys.contains(key);
    }

    Visited decode(OutboxEvent event) {
        return events().decode(event.event().toByteArray());
    }

    @Override
    public String key(Command command) {
        return command.key();
    }

    @Override
    public State empty() {
        return new State(HashTreePMap.empty());
    }

    @Override
    public Decision<Visited, Reply> decide(State state, Context context, Command command) {
        if (command instanceof Visit c) return decide(context, c.job(), c.stop());
        if (command instanceof Crowd c) return crowd(context, c).reply(Reply.NONE);
        if (command instanceof Echo c) return Decision.reply(new Reply(Map.of(), c.padding()));
        return Decision.reply(new Reply(state.visits(), ""));
    }

    @Override
    public Decision<Visited, Reply> onTimer(State state, Context context, String key) {
        int slash = key.indexOf('/');
        int job = Integer.parseInt(key.substring(0, slash));
        return decide(context, job, Integer.parseInt(key.substring(slash + 1)));
    }

    private Decision<Visited, Reply> decide(Context context, int job, int stop) {
        List<Stop> route = scenario.route(job);
        Stop here = route.get(stop);
        if (faults.has(Fault.REFUSALS) && (job + stop) % 7 == 0) {
            if (scenario.isSent(route, stop)) parkedKeys.add(here.key());
            throw new IllegalStateException("refused " + "x".repeat(400));
        }
        Visited event = new Visited(job, stop, "x".repeat(here.paddingBytes()));
        if (stop == route.size() - 1) return Decision.persist(event, Reply.NONE);
        Effects onward =
                switch (here.onward()) {
                    case TIMER ->
                            Decision.schedule(
                                    nameOf(job, stop + 1), context.time().plusMillis(job % 50));
                    case MESSAGE -> send(visit(job, stop + 1, here.paddingBytes()));
                    case FIRST, SECOND, SERIAL -> Decision.publish(here.onward().name());
                };
        return onward.persist(event, Reply.NONE);
    }

    private static Effects crowd(Context context, Crowd crowd) {
        Effects all = Effects.NONE;
        for (int i = 0; i < 75; i++) {
            String key = nameOf(crowd.number(), i) + "x".repeat(1_000);
            all =
                    crowd.schedules()
                            ? all.schedule(key, context.time().plus(Duration.ofDays(1)))
                            : all.cancel(key);
        }
        return all;
    }

    @Override
    public State apply(State state, Visited event) {
        int before = state.visits().getOrDefault(event.name(), 0);
        return new State(state.visits().plus(event.name(), before + 1));
    }
}
