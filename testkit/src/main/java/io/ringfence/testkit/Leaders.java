package io.ringfence.testkit;

import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.simulation.SimulatedGroup.Apply;
import io.ringfence.protocol.simulation.SimulatedGroup.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The leaders of groups whose logs have events. They decide on each command once, in the state that
 * the entries before it make.
 */
final class Leaders<S, C, E, R> {
    private static final byte[] NONE = {};

    private final EventSourced<S, C, E, R> rules;
    private final Codec<C, R> codec;
    private final Clients<C> clients;
    private final Map<LogEntry, E> decided = new HashMap<>();
    private final Subject<S, E, String> replicas;
    private final EntryCheck<S, E, String> states;

    Leaders(EventSourcedSource<S, C, E, R> source, Clients<C> clients) {
        this.rules = source.machine();
        this.codec = rules.codec();
        this.clients = clients;
        this.replicas = new Subject<>(EventMachine.source(source), decided::get);
        this.states = new EntryCheck<>(replicas);
    }

    /** What the other replicas have, and the events that were decided here. */
    Subject<S, E, String> replicas() {
        return replicas;
    }

    /** The same history, where the log has events in the place of commands. */
    Scenario decide(Scenario said) {
        Map<EntryId, List<LogEntry>> events = new HashMap<>();
        Map<EntryId, S> after = new HashMap<>();
        Map<ReplicaId, EntryId> applied = new HashMap<>();
        for (Step step : said.steps()) {
            EntryId last = applied.put(step.replica(), step.at());
            if (!(step instanceof Apply) || after.containsKey(step.at())) continue;
            S before = step.at().index().value() == 1 ? rules.empty() : after.get(last);
            List<LogEntry> commands = said.entries().getOrDefault(step.at(), List.of());
            List<LogEntry> log = new ArrayList<>();
            after.put(step.at(), decide(before, commands, log));
            events.put(step.at(), log);
        }
        return said.with(events);
    }

    /**
     * Returns the state after these commands.
     *
     * @param log gets their events, an entry for each
     */
    S decide(S before, List<LogEntry> commands, List<LogEntry> log) {
        S state = before;
        for (LogEntry command : commands) state = decide(state, command, log);
        return state;
    }

    private S decide(S state, LogEntry said, List<LogEntry> log) {
        C original = clients.command(said.seed(), said.number());
        C command = RoundTrip.ofCommands(codec).require(said, original);
        EntryCheck.Given<S> given = states.given(state, said);
        ask(given);
        Call call = new Call(codec, said, command);
        Optional<Decision<E, R>> decision =
                call.decide(() -> rules.decide(state, said.context(), command));
        states.requireKept(given, Property.DECIDING_CHANGES_NOTHING);
        if (decision.isEmpty()) return state;
        R reply = decision.get().reply();
        if (reply != null) RoundTrip.ofReplies(codec).require(said, reply);
        List<LogEntry> entries = decision.get().events().stream().map(e -> entry(said, e)).toList();
        Optional<S> after = call.fold(rules, state, entries.stream().map(decided::get).toList());
        states.requireKept(
                given,
                after.isPresent() ? Property.STATE_IS_KEPT : Property.EXCEPTIONS_CHANGE_NOTHING);
        if (after.isPresent()) log.addAll(entries);
        return after.orElse(state);
    }

    /** Nobody compares the answers to queries: they may rest on a clock, like decisions. */
    private void ask(EntryCheck.Given<S> given) {
        LogEntry said = given.entry();
        if (said.query().length == 0) return;
        C query = codec.decodeCommand(said.query().clone());
        Optional<R> answer =
                new Call(codec, said, query)
                        .query(() -> rules.query(given.state(), said.context(), query));
        states.requireKept(given, Property.QUERIES_CHANGE_NOTHING);
        answer.ifPresent(reply -> RoundTrip.ofReplies(codec).require(said, reply));
    }

    /** The leader applies the decoded event, as every other replica does. */
    private LogEntry entry(LogEntry said, E event) {
        // Who applies an event has no time.
        Context context = new Context(said.context().entryId(), 0, said.context().version());
        RoundTrip<E, byte[]> events = RoundTrip.ofEvents(rules.events());
        byte[] bytes = events.encode(said, event);
        LogEntry entry = new LogEntry(said.seed(), said.number(), context, bytes, NONE);
        decided.put(entry, events.decode(said, event, bytes.clone()));
        return entry;
    }
}
