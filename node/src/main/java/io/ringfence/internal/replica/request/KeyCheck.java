package io.ringfence.internal.replica.request;

import io.ringfence.api.Outcome;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rejects the queries and watches that a client has sent to this partition by another key than the
 * state machine's. The leader checks commands when it decides on them.
 */
public record KeyCheck(StateMachine<?, ?, ?> machine) {
    /** Completes the misrouted requests, and returns the others. */
    public List<ClientRequest> admit(List<ClientRequest> requests) {
        if (!(machine instanceof EventSourcedMachine<?, ?, ?, ?> sourced)) return requests;
        List<ClientRequest> admitted = new ArrayList<>(requests.size());
        for (ClientRequest each : requests) {
            try {
                if (each.operation().keyed()) {
                    keyedQuery(each.operation()).ifPresent(sourced::requireOwn);
                }
                admitted.add(each);
            } catch (Throwable e) {
                Rejection why = new Rejection.Failed(FailureText.of(e));
                each.outcome().accept(new Outcome.Rejected<>(why));
            }
        }
        return admitted;
    }

    private static Optional<Payload> keyedQuery(Operation operation) {

        if (operation instanceof Operation.Query) return Optional.of(operation.payload());
        return WatchFormat.watch(operation.payload()) instanceof WatchFormat.ChangesWatch watch
                ? Optional.of(watch.query())
                : Optional.empty();
    }
}
