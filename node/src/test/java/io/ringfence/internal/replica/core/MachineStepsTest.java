package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.internal.replica.metrics.GroupMetrics;
import io.ringfence.internal.replica.state.StateStorage;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.session.DecidingState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader's speculative state and a replica's state machine agree on steady time. */
class MachineStepsTest {
    private static final int BYTES_MAX = 1_024;
    private static final long TTL_MILLIS = 600_000;
    private static final long DAY_MILLIS = 86_400_000;
    private static final SessionLimits ONE_SESSION = new SessionLimits(TTL_MILLIS, 1, 9, BYTES_MAX);

    record Count(int commands) {}

    /** Replies with the time and the steady time. */
    static final class Times implements EventSourced<Count, String, String, String> {
        @Override
        public Count empty() {
            return new Count(0);
        }

        @Override
        public Decision<String, String> decide(Count state, Context context, String command) {
            if (!command.equals("timer")) return Decision.persist(command, times(context));
            return Decision.schedule("timer", context.time().plusSeconds(1)).reply("");
        }

        @Override
        public Decision<String, String> onTimer(Count state, Context context, String key) {
            return Decision.persist(times(context), null);
        }

        @Override
        public String query(Count state, Context context, String query) {
            return times(context);
        }

        private static String times(Context context) {
            return context.timeMillis() + " " + context.steadyMillis();
        }

        @Override
        public Count apply(Count state, String event) {
            return new Count(state.commands() + 1);
        }
    }

    private Machine<Count, String, String> machine =
            Machines.of(new EventSourcedMachine<>(new Times()), BYTES_MAX);
    private SpeculativeState leader;
    private Log log = Log.EMPTY;
    private long nowMillis = 1_000;
    private EntryId session;
    private long sequence;

    private SpeculativeState speculativeState() {
        return machine.speculativeState(BYTES_MAX, GroupMetrics.none().replica()).orElseThrow();
    }

    @BeforeEach
    void openASession() {
        Entry activation = next(new Content.VersionRaised(1, Feature.HIGHEST_FORMAT));
        log = log.append(List.of(activation));
        machine.apply(activation);
        leader = speculativeState();
        append(new Content.OpenSession(ONE_SESSION, true));
        session = log.lastId();
    }

    private Entry next(Content content) {
        return Entry.of(EntryId.of(1, log.lastId().index().value() + 1), nowMillis, content);
    }

    private Optional<Outcome<Payload>> append(Content content) {
        Entry entry = next(content);
        return append(new SpeculativeState.Prepared(entry, leader.after(entry)));
    }

    private Optional<Outcome<Payload>> append(SpeculativeState.Prepared decided) {
        leader = decided.after();
        log = log.append(List.of(decided.entry()));
        var outcome = machine.apply(decided.entry()).map(machine::outcome);
        assertThat(((DecidingState<?>) leader).sessions()).isEqualTo(machine.content().sessions());
        return outcome;
    }

    private void step(long millis) {
        nowMillis += millis;
        append(new Content.ClockStep(millis));
    }

    private Outcome<Payload> submit(String command) {
        Optional<InSession> numbered = Optional.of(new InSession(session, ++sequence, sequence));
        Entry entry = next(new Content.Command(json(command), numbered));
        return append(leader.decide(entry, 1)).orElseThrow();
    }

    private static Payload json(String text) {
        return Payload.utf8('"' + text + '"');
    }

    private static Rejection rejection(Outcome<Payload> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        return ((Outcome.Rejected<Payload>) outcome).rejection();
    }

    @Test
    void aSessionOutlivesAStepAndExpiresAfterItsTtl() {
        step(DAY_MILLIS);
        nowMillis += TTL_MILLIS;
        assertThat(submit("x").orElseThrow()).isEqualTo(json("87001000 601000"));
        nowMillis += TTL_MILLIS + 1;
        assertThat(rejection(submit("y"))).isInstanceOf(Rejection.SessionExpired.class);
    }

    @Test
    void aStepDoesNotMakeASessionIdle() {
        step(DAY_MILLIS);
        Content another = new Content.OpenSession(ONE_SESSION, true);
        assertThat(rejection(append(another).orElseThrow()))
                .isInstanceOf(Rejection.SessionsFull.class);
        nowMillis += ONE_SESSION.silentMillis();
        assertThat(append(another)).containsInstanceOf(Outcome.Done.class);
    }

    @Test
    void queriesAndTimersSeeBothTimes() {
        submit("timer");
        step(DAY_MILLIS);
        assertThat(machine.queries().query(json(""), ReadTime.ZERO).orElseThrow())
                .isEqualTo(json("86401000 1000"));
        DecidingState<?> deciding = (DecidingState<?>) leader;
        Entry fired =
                deciding.fire(
                                deciding.nextTimer(),
                                EntryId.of(1, 5),
                                nowMillis + 7,
                                1,
                                growth -> Optional.empty())
                        .entry();
        assertThat(((Content.Decided) fired.content()).events())
                .containsExactly(json("86401007 1007"));
    }

    @Test
    void aRestoredReplicaAndItsLeaderKeepTheSumOfSteps() {
        step(DAY_MILLIS);
        SnapshotContent<Count> content = machine.content();
        Snapshot snapshot =
                new Snapshot(
                        log.position(log.lastId().index()),
                        machine.chain(),
                        Digest.NONE,
                        Digest.NONE,
                        1,
                        1);
        machine =
                machine.at(
                        new StateStorage.Image<>(
                                content.state(), content.sessions(), content.effects()),
                        snapshot);
        leader = speculativeState();
        assertThat(submit("x").orElseThrow()).isEqualTo(json("86401000 1000"));
        step(5);
        assertThat(submit("y").orElseThrow()).isEqualTo(json("86401005 1000"));
    }
}
