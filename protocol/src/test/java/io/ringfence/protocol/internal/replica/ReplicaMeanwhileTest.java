package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.internal.replica.ReplicaScene.append;
import static io.ringfence.protocol.internal.replica.ReplicaScene.following;
import static io.ringfence.protocol.internal.replica.ReplicaScene.open;
import static io.ringfence.protocol.internal.replica.ReplicaScene.takingAndFollowing;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Releases;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Message;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What a replica applies during a write, and how queued appends are written. */
class ReplicaMeanwhileTest {
    @Test
    @DisplayName("entries that a quorum has are applied during their local write, and no others")
    void committedEntriesAreAppliedDuringTheirWrite() {
        ReplicaScene r2 = following(5, "1/1 5/2", 1);
        assertThat(r2.writing(append(5, L1, "5/2", "5/3", 1), append(5, L1, "5/3", "", 2)))
                .isEqualTo(2);
        assertThat(r2.writing(append(5, L1, "5/2", "5/3", 1), append(5, L1, "5/3", "", 3)))
                .isEqualTo(3);
        assertThat(r2.writing(append(5, L1, "5/2", "5/3", 1), append(5, L1, "5/4", "", 4)))
                .isEqualTo(3);
        assertThat(r2.writing(append(5, L1, "5/2", "5/3", 1), append(5, L1, "5/3", "", 1)))
                .isZero();
    }

    @Test
    @DisplayName("queued entries are applied too, before their write starts")
    void queuedEntriesAreAppliedToo() {
        ReplicaScene r2 = following(5, "1/1 5/2", 1);
        Message write = append(5, L1, "5/2", "5/3", 1);
        Message.Append next = append(5, L1, "5/3", "5/4", 1);
        Message.Append news = append(5, L1, "5/4", "", 4);
        assertThat(r2.writing(write, next, news)).isEqualTo(4);
        assertThat(r2.writing(write, news, next)).isZero();
        assertThat(r2.writing(write, append(5, L1, "5/9", "5/10", 1), news)).isEqualTo(3);
    }

    @Test
    @DisplayName("timers T5: a backlog is not processed again for each message that joins it")
    void aBacklogWaitsForItsOwnWrite() {
        ReplicaScene r2 = following(5, "1/1 5/2", 1);
        Message write = append(5, L1, "5/2", "5/3", 1);
        String many =
                IntStream.rangeClosed(4, 2_000)
                        .mapToObj(index -> "5/" + index)
                        .collect(Collectors.joining(" "));
        Message.Append news = append(5, L1, "5/2000", "", 2_000);
        assertThat(r2.writing(write, append(5, L1, "5/3", many, 1), news)).isEqualTo(3);

        Message.Append[] repeated = new Message.Append[100];
        Arrays.fill(repeated, append(5, L1, "5/3", "5/4", 4));
        assertThat(r2.writing(write, repeated)).isEqualTo(3);
    }

    @Test
    @DisplayName("a log that does not end in the leader's epoch may differ from the leader's")
    void anotherLeadersLogIsNotApplied() {
        ReplicaScene r2 = following(5, "1/1 1/2 1/3", 1);
        assertThat(r2.writing(append(5, L1, "1/1", "", 1), append(5, L1, "1/1", "5/2", 2)))
                .isZero();
        // The write in progress truncates another leader's entries.
        assertThat(r2.writing(append(5, L1, "1/1", "5/2", 1), append(5, L1, "5/2", "", 2)))
                .isEqualTo(2);
    }

    @Test
    void nothingIsAppliedBeforeTheReleaseWasCheckedAgainstANewShape() {
        ReplicaScene r2 = following(5, "1/1 5/2", 1);
        Content shaped =
                new Content.VersionRaised(1, Feature.OLDEST_FORMAT, false, Releases.B.shape());
        Message.Append usual = append(5, L1, "5/2", "5/3", 1);
        Entry entry =
                Entry.of(usual.entries().get(0).id(), usual.entries().get(0).stampMillis(), shaped);
        Message write =
                new Message.Append(
                        usual.term(),
                        L1,
                        usual.stream(),
                        usual.previous(),
                        List.of(entry),
                        usual.commitIndex(),
                        usual.round(),
                        false,
                        0);

        assertThat(r2.writing(write, append(5, L1, "5/3", "", 3))).isZero();
    }

    @Test
    @DisplayName("only the leader whose stream is open is trusted")
    void onlyTheOpenStreamIsTrusted() {
        ReplicaScene r2 = following(5, "1/1 5/2", 1);
        Message write = append(5, L1, "5/2", "5/3", 1);
        assertThat(r2.writing(write, append(5, L2, "5/3", "", 3))).isZero();
        assertThat(r2.writing(write, append(4, L1, "5/3", "", 3))).isZero();
        assertThat(r2.on(open(5, L1, 2)).writing(write, append(5, L1, "5/3", "", 3))).isZero();
    }

    @Test
    @DisplayName("N1 nothing is applied beyond an entry at which a snapshot is due")
    void earlyApplyingStopsAtASnapshotPosition() {
        ReplicaScene r2 = takingAndFollowing(5, "1/1 5/2 5/3", 2);
        Message write = append(5, L1, "5/3", "5/4 5/5", 2);
        assertThat(r2.writing(write, append(5, L1, "5/5", "", 3))).isEqualTo(3);
        assertThat(r2.writing(write, append(5, L1, "5/5", "", 4))).isZero();
        assertThat(r2.writing(write, append(5, L1, "5/5", "", 5))).isZero();
    }

    @Test
    @DisplayName("a digest that is due does not delay committed entries")
    void aDigestDelaysNothing() {
        ReplicaScene r2 = takingAndFollowing(5, "1/1 5/2", 1);
        assertThat(r2.writing(append(5, L1, "5/2", "5/3", 1), append(5, L1, "5/3", "", 3)))
                .isEqualTo(3);
    }

    @Test
    @DisplayName("one write for several messages has the same result as one write each")
    void aBatchEqualsItsMessagesInSequence() {
        List<Message> messages =
                List.of(
                        append(5, L1, "1/1", "5/2", 1),
                        append(5, L1, "5/2", "", 2),
                        append(5, L1, "5/9", "", 2),
                        append(5, L1, "5/2", "5/3 5/4", 2));
        ReplicaScene together = following(5, "1/1 1/2", 1).on(messages);
        ReplicaScene oneByOne = following(5, "1/1 1/2", 1);
        for (Message each : messages) {
            oneByOne.on(each);
            assertThat(together.events()).containsAll(oneByOne.events());
            assertThat(together.actions()).containsAll(oneByOne.actions());
        }
        assertThat(together.state()).isEqualTo(oneByOne.state());
        assertThat(together.volatileState()).isEqualTo(oneByOne.volatileState());
        assertThat(together.actions(Action.Reply.class)).hasSize(4);
    }
}
