package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.metrics.GroupMetrics;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.session.Remembered;
import java.util.Optional;

/** A {@link Machine} in one data format, with an open session and a leader's decisions. */
final class MachineDriver<S, C, R> {
    private static final int BYTES_MAX = 256 * 1_024;
    private static final EntryId SESSION = EntryId.of(1, 2);

    private final Machine<S, C, R> machine;

    MachineDriver(StateMachine<S, C, R> stateMachine, int format) {
        this.machine = Machines.of(stateMachine, BYTES_MAX);
        machine.apply(next(new Content.VersionRaised(1, format)));
        machine.apply(
                next(new Content.OpenSession(new SessionLimits(100, 1, 100, BYTES_MAX), false)));
    }

    MachineDriver(EventSourced<S, C, ?, R> stateMachine, int format) {
        this(new EventSourcedMachine<>(stateMachine), format);
    }

    Machine<S, C, R> machine() {
        return machine;
    }

    Entry next(Content content) {
        return Entry.of(EntryId.of(1, machine.applied().index().value() + 1), 1, content);
    }

    Entry command(String command) {
        return next(new Content.Command(Payload.utf8(command)));
    }

    Entry inSession(long sequence, String command) {
        InSession session = new InSession(SESSION, sequence, 1);
        return next(new Content.Command(Payload.utf8(command), Optional.of(session)));
    }

    /** The entry that the leader appends for the command. */
    Entry decide(Entry command) {
        SpeculativeState leader =
                machine.speculativeState(BYTES_MAX, GroupMetrics.none().replica())
                        .or(() -> Contexts.of(machine.stateMachine()).decisions().fixedState())
                        .orElseThrow();
        return leader.decide(command, 1).entry();
    }

    /** The entry as it arrives on another node: only its bytes. */
    static Entry replicated(Entry entry) {
        return Entry.of(entry.id(), entry.stampMillis(), entry.content());
    }

    Outcome<Payload> apply(Entry entry) {
        return machine.outcome(machine.apply(entry).orElseThrow());
    }

    Outcome<Payload> submit(String command) {
        return apply(decide(command(command)));
    }

    S state() {
        return machine.content().state();
    }

    /** What a snapshot, and so its digest, contains of that command. */
    Remembered remembered(int sequence) {
        return machine.content().sessions().all().get(0).answers().get(sequence - 1).what();
    }

    /** The message of an outcome that must be {@code Rejected(Failed)}. */
    static String failure(Outcome<Payload> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        Rejection rejection = ((Outcome.Rejected<Payload>) outcome).rejection();
        assertThat(rejection).isInstanceOf(Rejection.Failed.class);
        return rejection.reason();
    }
}
