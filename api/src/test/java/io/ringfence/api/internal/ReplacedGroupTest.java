package io.ringfence.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which gateway a service uses when the nodes of two groups of one name respond. */
class ReplacedGroupTest {
    private static final EntryId LATE = EntryId.of(9_000_000, 9_000_000);

    @AutoClose private final HostingMember member = HostingMember.start();
    private final TestProbe<ClientWire.ToNode> first = member.gateway();
    private final TestProbe<ClientWire.ToNode> second = member.gateway();
    private final ActorRef<ClientWire.ToService> service = member.connecting().replyTo();

    @ParameterizedTest(name = "{0}, then {1}: {3}")
    @CsvSource({
        "5000000/b, 0/a,       false, an earlier group",
        "5000000/b, 2000000/a, false, a group that was restored earlier",
        "0/a,       0/b,       false, another group that started empty",
        "0/a,       5000000/,  false, a restore that has not finished",
        "0/a,       0/,        false, an empty replica",
        "0/a,       0/a,       true,  the same group",
        "0/,        0/a,       true,  the first group with data",
        "0/a,       5000000/b, true,  a later group"
    })
    void onlyALeaderOfTheSameOrOfALaterGroupIsFollowed(
            String known, String leader, boolean followed, String what) {
        announce(first, false, known);
        announce(second, true, leader);

        assertThat(ask(followed ? second : first, LATE)).as(what).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aLaterGroupIsPreferredToTheLeaderOfTheEarlierOne() {
        announce(first, true, "0/a");
        announce(second, false, "5000000/b");
        announce(first, true, "0/a");

        assertThat(ask(second, LATE)).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aPartitionOfAnEarlierPlacementTableIsNotUsed() {
        ClientWire.Claim partition = claim("g", "0/a");
        service.tell(connected(first, true, List.of(claim("table", "0/t"), partition)));
        service.tell(connected(second, false, List.of(claim("table", "5000000/u"), partition)));

        assertThat(ask(second, LATE)).isInstanceOf(Outcome.Done.class);
    }

    /** Otherwise a courier would deliver the messages of the earlier group to the later one. */
    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"5000000/u", "5000000/"})
    void aNodeWithAPlacementTableUsesNoPartitionOfALaterTable(String later) {
        member.knownGroups().ownTable("table", GroupIdentity.parse("0/t"));
        service.tell(connected(first, false, List.of(claim("table", "0/t"), claim("g", "0/a"))));
        service.tell(
                connected(second, true, List.of(claim("table", later), claim("g", "5000000/b"))));

        assertThat(ask(first, LATE)).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aNodeWithAPlacementTableFollowsARecoveredPartitionOfThatTable() {
        ClientWire.Claim table = claim("table", "0/t");
        member.knownGroups().ownTable("table", table.identity());
        service.tell(connected(first, true, List.of(table, claim("g", "0/a"))));
        service.tell(connected(second, false, List.of(table, claim("g", "5000000/b"))));

        assertThat(ask(second, LATE)).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aServiceFollowsALaterPartitionWhoseTableIsStillPending() {
        service.tell(connected(first, true, List.of(claim("table", "0/t"), claim("g", "0/a"))));
        List<ClientWire.Claim> later = List.of(claim("table", "5000000/"), claim("g", "5000000/b"));
        service.tell(connected(second, false, later));

        assertThat(ask(second, LATE)).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aNodeOfAnOutdatedBuildIsNotUsed() {
        announce(first, false, "0/a");
        service.tell(connected(second, true, List.of()));

        assertThat(ask(first, LATE)).isInstanceOf(Outcome.Done.class);
    }

    private Outcome<Payload> ask(TestProbe<ClientWire.ToNode> expected, EntryId at) {
        CompletableFuture<Outcome<Payload>> outcome = member.ask(HostingMember.COMMAND);
        respond(expected, at);
        return outcome.join();
    }

    private void respond(TestProbe<ClientWire.ToNode> gateway, EntryId at) {
        long id = gateway.expectMessageClass(ClientWire.Request.class).id();
        service.tell(new ClientWire.Response(id, new Outcome.Done<>(Payload.EMPTY, at)));
    }

    private void announce(TestProbe<ClientWire.ToNode> gateway, boolean leads, String identity) {
        service.tell(connected(gateway, leads, List.of(claim("g", identity))));
    }

    private static ClientWire.Connected connected(
            TestProbe<ClientWire.ToNode> gateway, boolean leads, List<ClientWire.Claim> claims) {
        return new ClientWire.Connected(gateway.getRef(), leads, claims);
    }

    private static ClientWire.Claim claim(String group, String identity) {
        return new ClientWire.Claim(group, GroupIdentity.parse(identity));
    }
}
