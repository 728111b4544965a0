package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.types.KindMarks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Sends the requests of clients and operators to a leader. {@link SimClients} gets the outcomes.
 */
final class SimCalls {
    private final SimCluster world;
    private final Ledger ledger;
    private long payloads;

    SimCalls(SimCluster world) {
        this.world = world;
        this.ledger = world.ledger();
    }

    /** Proposes the commands in one step, like requests that were queued together. */
    void propose(SimNode n, List<String> all) {
        List<Message> proposals = new ArrayList<>();
        for (String command : all) {
            proposals.add(new Local.Propose(ledger.onInvoked(), Payload.utf8(command)));
        }
        world.leaders().tell(n, proposals);
    }

    /** Proposes one command, or sometimes two. */
    void propose(SimNode n) {
        payloads++;
        String first = "c" + payloads;
        if (payloads % 3 != 0) propose(n, List.of(first));
        else propose(n, List.of(first, "c" + ++payloads));
    }

    /** The session client sends or resends its current request. */
    void proposeInSession(SimNode n) {
        payloads++;
        Payload payload = Payload.utf8("c" + payloads);
        world.leaders().tell(n, ledger.sessions().next(ledger.onInvoked(), payload));
    }

    /** The node delivers events of that consumer, or the operator changes the consumer. */
    void feed(SimNode n, boolean operates, String name, long chance) {
        SimConsumers consumers = ledger.decisions().consumers();
        SplittableRandom dice = new SplittableRandom(chance);
        var request =
                operates ? consumers.operate(n, name, dice) : consumers.deliver(n, name, dice);
        if (request.isEmpty()) return;
        Acknowledgement what = request.get().acknowledgement();
        world.leaders()
                .tell(
                        n,
                        new MachineMessage.Acknowledge(
                                ledger.onInvoked(), what, request.get().command()));
    }

    void mark(SimNode n, Index purgesUpTo) {
        world.leaders().tell(n, new Local.MarkSnapshot(ledger.onInvoked(), purgesUpTo));
    }

    void change(SimNode n, MemberChange change) {
        long request = ledger.onInvoked();
        world.leaders()
                .tell(n, new MembershipMessage.ChangeMembers(request, change, Optional.empty()));
    }

    void activate(SimNode n) {
        world.leaders().tell(n, new Local.Activate(ledger.onInvoked()));
    }

    void closeKind(SimNode n, boolean closes) {
        var change =
                closes
                        ? new KindMarks.Change(KindMarks.Step.CLOSED, SimRelease.KIND, 1)
                        : new KindMarks.Change(KindMarks.Step.REOPENED, SimRelease.KIND, 1);
        world.leaders().tell(n, new Local.MarkKind(ledger.onInvoked(), change));
    }

    void promote(SimNode n) {
        world.leaders().tell(n, new Local.Promote());
    }

    void read(SimNode n) {
        world.leaders().tell(n, new Local.Read(ledger.onInvoked()));
    }
}
