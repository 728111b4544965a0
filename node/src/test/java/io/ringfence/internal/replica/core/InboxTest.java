package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.actor.typed.javadsl.Behaviors;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.ReplicaMessage.Deliver;
import io.ringfence.internal.replica.message.ReplicaMessage.DeliverAll;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InboxTest {
    private final TestInbox<LeaderMessage> leader = TestInbox.create();
    private final TestInbox<ReplicaMessage> self = TestInbox.create();
    private final Inbox inbox =
            new Inbox(
                    self.getRef(),
                    new Inbox.Capacity(100, () -> 1_500),
                    m -> {},
                    a -> {},
                    () -> {});
    private final List<ReplicaMessage> taken = new ArrayList<>();
    private final BehaviorTestKit<ReplicaMessage> replica =
            BehaviorTestKit.create(
                    Behaviors.intercept(
                            () -> inbox,
                            Behaviors.receiveMessage(
                                    message -> {
                                        taken.add(message);
                                        return Behaviors.same();
                                    })));

    private Deliver append(long index, int... sizes) {
        List<Entry> entries = new ArrayList<>();
        for (int size : sizes) {
            Content command = new Content.Command(Payload.wrap(new byte[size]));
            entries.add(Entry.of(EntryId.of(1, index), 0, command));
        }
        return new Deliver(
                leader.getRef(),
                new Message.Append(
                        Term.of(1),
                        ReplicaFixture.L1,
                        StreamId.NONE.next(),
                        EntryId.of(1, index - 1),
                        entries,
                        Index.ZERO,
                        Round.ZERO,
                        false,
                        0));
    }

    @Test
    void entriesBeyondTheLimitAreDroppedDuringAWriteAndHeartbeatsAreNot() {
        for (int write = 0; write < 2; write++) {
            taken.clear();
            inbox.close();
            List<Deliver> sent =
                    List.of(append(2, 1_000), append(3, 9_000), append(4, 1), append(5));
            sent.forEach(replica::run);
            inbox.open();
            replica.run(self.receiveMessage());
            assertThat(taken)
                    .containsExactly(
                            new DeliverAll(List.of(sent.get(0), sent.get(1), sent.get(3))));
        }
    }
}
