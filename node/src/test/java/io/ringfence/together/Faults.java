package io.ringfence.together;

import io.ringfence.together.Scenario.Fault;
import io.ringfence.together.Scenario.Way;
import java.util.List;

/** The faults that the state machine and the handlers have at the moment. Thread-safe. */
final class Faults {
    private List<Fault> active = List.of();
    private Way throwing = Way.FIRST;
    private Way hanging = Way.FIRST;

    synchronized void set(List<Fault> now, Way throwingOutbox, Way hangingOutbox) {
        active = now;
        throwing = throwingOutbox;
        hanging = hangingOutbox;
        notifyAll();
    }

    synchronized void end() {
        set(List.of(), throwing, hanging);
    }

    synchronized boolean has(Fault fault) {
        return active.contains(fault);
    }

    synchronized boolean throwsIn(Way outbox) {
        return has(Fault.EXCEPTIONS) && outbox == throwing;
    }

    /** Blocks while the handler of that outbox hangs. */
    synchronized void hangIn(Way outbox) throws InterruptedException {
        while (has(Fault.HANGS) && outbox == hanging) wait();
    }
}
