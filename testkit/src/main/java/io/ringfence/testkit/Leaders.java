package io.ringfence.testkit;

import static java.util.Objects.requireNonNull;

import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.internal.DecisionEffects;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.PendingEffects;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Simulates the leaders of event-sourced groups. Each command is decided once, in the state that
 * results from the preceding entries.
 */
final class Leaders<S, C, E, R> {
    /** Before every nth command, the clock jumps to the next timer. */
    private static final int JUMP_EVERY = 4;

    /** The clock does not jump to a timer that is further away. */
    private static final long JUMP_MILLIS_MAX = Duration.ofDays(3_650).toMillis();

    /** The limit before each command. A periodic timer would otherwise flood the log in a jump. */
    private static final int FIRINGS_MAX = 16;

    private final EventSourced<S, C, E, R> machine;
    private final EventSourcedMachine<S, C, E, R> inGroup;
    private final Codec<C, R> codec;
    private final Generators<C> clients;
    private final Map<LogEntry, E> decided = new HashMap<>();
    private final Subject<S, E, String> replicas;
    private final EntryCheck<S, E, String> states;

    Leaders(EventSourcedSource<S, C, E, R> source, Generators<C> clients) {
        this.machine = source.machine();
        this.inGroup = new EventSourcedMachine<>(machine);
        this.codec = machine.codec();
        this.clients = clients;
        this.replicas = new Subject<>(EventMachine.source(source), decided::get);
        this.states = new EntryCheck<>(replicas);
    }

    /**
     * A leader's speculative state.
     *
     * @param aheadMillis how far its clock was advanced to reach timers
     * @param messages the commands that its decisions have sent, which it receives itself
     */
    private record Speculative<S>(
            S state, PendingEffects timers, long aheadMillis, List<Object> messages) {}

    private Speculative<S> start(S state) {
        return new Speculative<>(state, PendingEffects.NONE, 0, List.of());
    }

    /** The state machine as the followers run it, with the events that were decided here. */
    Subject<S, E, String> replicas() {
        return replicas;
    }

    /** Returns the scenario with each command replaced by its events. */
    Scenario decide(Scenario input) {
        return input.<Speculative<S>>rewritten(() -> start(machine.empty()), this::decide);
    }

    /** The events of all runs so far. */
    Collection<E> events() {
        return decided.values();
    }

    /** Returns the state after these commands, and appends one entry per event to the log. */
    S decide(S before, List<LogEntry> commands, List<LogEntry> log) {
        return decide(start(before), commands, log).state();
    }

    private Speculative<S> decide(
            Speculative<S> before, List<LogEntry> commands, List<LogEntry> log) {
        Speculative<S> ahead = before;
        for (LogEntry command : commands) {
            ahead = receive(fire(jump(ahead, command), command, log), command, log);
            ahead =
                    decide(
                            ahead,
                            command,
                            clients.command(ahead.state(), command.seed(), command.number()),
                            log);
        }
        return ahead;
    }

    /** Decides on the messages in flight, so that their events are checked too. */
    @SuppressWarnings("unchecked") // a state machine sends its own commands
    private Speculative<S> receive(Speculative<S> before, LogEntry input, List<LogEntry> log) {
        Speculative<S> ahead =
                new Speculative<>(before.state(), before.timers(), before.aheadMillis(), List.of());
        for (Object message : before.messages().stream().limit(FIRINGS_MAX).toList()) {
            ahead = decide(ahead, input, (C) message, log);
        }
        return ahead;
    }

    private Speculative<S> jump(Speculative<S> ahead, LogEntry input) {
        long until = ahead.timers().nextTimerMillis() - context(ahead, input).timeMillis();
        if (input.number() % JUMP_EVERY != 0 || until <= 0 || until > JUMP_MILLIS_MAX) return ahead;
        return new Speculative<>(
                ahead.state(), ahead.timers(), ahead.aheadMillis() + until, ahead.messages());
    }

    private static Context context(Speculative<?> ahead, LogEntry input) {
        Context given = input.context();
        return new Context(
                given.entryId(),
                given.timeMillis() + ahead.aheadMillis(),
                given.version(),
                given.steadyMillis() + ahead.aheadMillis(),
                Map.of());
    }

    /** Fires the timers that are due before that command. */
    private Speculative<S> fire(Speculative<S> before, LogEntry input, List<LogEntry> log) {
        Speculative<S> ahead = before;
        Context context = context(ahead, input);
        for (int i = 0;
                i < FIRINGS_MAX && ahead.timers().nextTimerMillis() <= context.timeMillis();
                i++) {
            S state = ahead.state();
            String key = ahead.timers().timers().first().key();
            EntryCheck.Given<S> given = states.given(state, input);
            Decision<E, R> decision =
                    Call.onTimer(input, key, () -> routed(machine.onTimer(state, context, key)));
            states.requireUnchanged(given, Property.DECIDING_CHANGES_NOTHING);
            List<LogEntry> entries = decision.events().stream().map(e -> entry(input, e)).toList();
            S after = Call.onTimer(input, key, () -> fold(state, entries));
            states.requireUnchanged(given, Property.STATE_IS_KEPT);
            requireFits(input, state, entries, decision);
            log.addAll(entries);
            ahead =
                    after(
                            ahead,
                            after,
                            decision,
                            DecisionEffects.of(decision).firing(key, context.timeMillis()));
        }
        return ahead;
    }

    /** The reply has its own check, and {@link MessagesCheck} counts the messages too. */
    private void requireFits(
            LogEntry input, S state, List<LogEntry> entries, Decision<E, R> decision) {
        List<Payload> events = entries.stream().map(each -> Payload.wrap(each.command())).toList();
        var encoded =
                new EncodedDecision<>(
                        events,
                        Payload.EMPTY,
                        Optional.empty(),
                        state,
                        List.of(),
                        DecisionEffects.of(decision));
        NodeLimits.check(input, () -> NodeLimits.require(inGroup.hooks(), state, encoded));
    }

    /** Throws as a leader does, if the decision has a message that cannot be sent. */
    private Decision<E, R> routed(Decision<E, R> decision) {
        if (decision != null) decision.effects().messages().forEach(inGroup::receiver);
        return decision;
    }

    private S fold(S before, List<LogEntry> entries) {
        S state = before;
        for (LogEntry entry : entries) {
            state = requireNonNull(machine.apply(state, decided.get(entry)), "apply returned null");
        }
        return state;
    }

    /** Omits the events, so that no outbox fills up. */
    private Speculative<S> after(
            Speculative<S> before, S state, Decision<E, R> decision, EntryEffects effects) {
        return new Speculative<>(
                state,
                before.timers().after(EntryId.ZERO, 0, List.of(), effects),
                before.aheadMillis(),
                Stream.concat(before.messages().stream(), decision.effects().messages().stream())
                        .toList());
    }

    private Speculative<S> decide(
            Speculative<S> ahead, LogEntry input, C original, List<LogEntry> log) {
        S state = ahead.state();
        C command = RoundTrip.requireCommand(codec, input, original);
        EntryCheck.Given<S> given = states.given(state, input);
        checkQuery(given);

        Call call = new Call(codec, input, command);
        Optional<Decision<E, R>> decision =
                call.decide(() -> routed(machine.decide(state, context(ahead, input), command)));
        states.requireUnchanged(given, Property.DECIDING_CHANGES_NOTHING);
        if (decision.isEmpty()) return ahead;
        List<LogEntry> entries =
                decision.get().events().stream().map(e -> entry(input, e)).toList();
        Optional<S> after = call.fold(machine, state, entries.stream().map(decided::get).toList());
        Optional<Decision<E, R>> replied =
                after.flatMap(each -> call.replied(decision.get(), each));
        states.requireUnchanged(
                given,
                after.isPresent() ? Property.STATE_IS_KEPT : Property.EXCEPTIONS_CHANGE_NOTHING);
        if (replied.isEmpty()) return ahead;
        requireFits(input, state, entries, decision.get());
        R reply = replied.get().reply();
        if (reply != null) RoundTrip.requireReply(codec, input, reply);
        log.addAll(entries);
        return after(ahead, after.get(), decision.get(), DecisionEffects.of(decision.get()));
    }

    /** Query results are not compared: like decisions, they may depend on a clock. */
    private void checkQuery(EntryCheck.Given<S> given) {
        LogEntry input = given.entry();
        if (input.query().length == 0) return;
        C query = codec.decodeCommand(input.query().clone());
        Optional<R> answer =
                new Call(codec, input, query)
                        .query(() -> machine.query(given.state(), input.context(), query));
        states.requireUnchanged(given, Property.QUERIES_CHANGE_NOTHING);
        answer.ifPresent(reply -> RoundTrip.requireReply(codec, input, reply));
    }

    /** The leader applies the decoded event, as every other replica does. */
    private LogEntry entry(LogEntry input, E event) {
        // Applying an event has no access to the time.
        Context context =
                new Context(input.context().entryId(), 0, input.context().version(), 0, Map.of());
        RoundTrip<E, byte[]> events = RoundTrip.ofEvents(machine.events());
        byte[] bytes = events.encode(input, event);
        LogEntry entry =
                new LogEntry(input.seed(), input.number(), context, bytes, LogEntry.NO_BYTES);
        decided.put(entry, events.decode(input, event, bytes.clone()));
        return entry;
    }
}
