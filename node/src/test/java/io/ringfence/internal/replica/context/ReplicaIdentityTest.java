package io.ringfence.internal.replica.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.internal.replica.context.ReplicaIdentity.Verdict;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a replica that started empty may serve clients. */
class ReplicaIdentityTest {
    private static final ReplicaId R1 = ReplicaId.of("r1");
    private static final GroupIdentity PRODUCTION = new GroupIdentity(0, "production");

    private final ReplicaIdentity identity = new ReplicaIdentity();

    @BeforeEach
    void startEmpty() {
        identity.await(ReplicaIdentity.Role.PLAIN, any -> {});
        identity.read(ReplicaState.blank(R1));
    }

    @Test
    void servicesAreAcceptedWhileNoOtherNodeServes() {
        identity.verdict(beside(GroupIdentity.NONE));

        assertThat(identity.claims("g")).isPresent();
    }

    /** The replica may never find a leader, and its node may stop with their requests. */
    @Test
    void servicesAreLeftToTheNodesThatServeUntilTheReplicaHasJoinedThem() {
        identity.verdict(beside(PRODUCTION));
        assertThat(identity.claims("g")).isEmpty();

        identity.read(memberOf(PRODUCTION.nonce()));
        assertThat(identity.claims("g")).isPresent();
    }

    /** The replica and the comparison run on different threads. */
    @Test
    void aVerdictFromBeforeTheBootstrapDoesNotLetASecondGroupServe() {
        identity.verdict(beside(PRODUCTION));
        identity.read(memberOf("copy"));
        assertThat(identity.verdict().permits()).isFalse();

        identity.verdict(beside(PRODUCTION));
        assertThat(identity.verdict().permits()).isFalse();
    }

    /** The verdict on an empty replica, while that group serves on other nodes. */
    private static Verdict beside(GroupIdentity serving) {
        return new Verdict(
                true, Set.of(), Set.of(), Set.of(), false, Optional.empty(), serving, List.of());
    }

    private static ReplicaState memberOf(String nonce) {
        Incarnation incarnation = Incarnation.first("r1i1");
        Founding founding =
                new Founding(
                        new GroupId("g", nonce),
                        Term.of(1),
                        new TreeMap<>(Map.of(R1, incarnation)));
        Entry first = Entry.of(EntryId.of(1, 1), 1, new Content.Command(Payload.EMPTY));
        return ReplicaState.blank(R1)
                .apply(new Event.Started(incarnation))
                .apply(new Event.GroupFounded(founding))
                .apply(new Event.EntriesAppended(EntryId.ZERO, List.of(first), Index.ZERO));
    }
}
