package io.ringfence.clocks;

import static io.ringfence.TestMember.done;
import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Alarms;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupNode;
import io.ringfence.TestMember;
import io.ringfence.VersionStatus;
import io.ringfence.api.Consistency;
import io.ringfence.internal.replica.group.KeyExpiry;
import io.ringfence.machines.EphemeralCommand.NextExpiry;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.EphemeralReply.ExpiresAt;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseListing;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.LeaseReply.Held;
import io.ringfence.machines.ListLeases;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampReply.Taken;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.internal.format.Feature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The replicated clock of a running group is stepped by a day. Of two voters the earlier clock
 * counts, so the step happens when the voter with that clock is removed.
 */
@Tag("ci")
class ClockStepTest {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long TTL_MILLIS = Duration.ofHours(1).toMillis();
    private static final String AHEAD = "clock-offset = 1 day";
    private static final Acquire OTHER = new Acquire("job", "b", TTL_MILLIS);

    private final Disk disk = Disk.empty();
    private final List<GroupNode<?, ?>> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        TestMember.closeAll(nodes);
    }

    /** Returns the leader, whose clock is a day ahead of the group's. */
    private <C, R> GroupNode<C, R> start(Group<?, C, R> ofLeader, Group<?, C, R> group) {
        GroupNode<C, R> r1 = add(new GroupNode<>("r1", disk, ofLeader, AHEAD));
        add(new GroupNode<>("r2", Disk.empty(), group, "")).join(r1.join(r1));
        r1.await(
                () ->
                        assertThat(r1.status().versions().map(VersionStatus::format))
                                .contains(Feature.HIGHEST_FORMAT));
        r1.takeOver();
        return r1;
    }

    private <C, R> GroupNode<C, R> add(GroupNode<C, R> node) {
        nodes.add(node);
        return node;
    }

    private static void step(GroupNode<?, ?> leader) {
        done(leader.group().change(MemberChange.remove("r2"), Optional.empty(), TIMEOUT));
    }

    /** The step is before the snapshot, so the replica does not apply it again. */
    private <C, R> GroupNode<C, R> restart(GroupNode<C, R> leader, Group<?, C, R> group) {
        leader.snapshot();
        stop();
        GroupNode<C, R> again = add(new GroupNode<>("r1", disk, group, AHEAD));
        return again.join(again);
    }

    @Test
    void aStepShortensNoLeaseAndNoSessionAlsoAfterARestart() {
        var group = Group.of(GroupNode.GROUP, Suite.machine()).withVoters("r1", "r2");
        KeyExpiry expiry = new KeyExpiry();
        var observed = Group.of(GroupNode.GROUP, expiry.machine()).withVoters("r1", "r2");
        GroupNode<SuiteCommand, SuiteReply> node = start(observed, group);
        expiry.keep(node.system(), node.group());
        EntryId token = ((Granted) node.write(new Acquire("job", "a", TTL_MILLIS))).token();
        node.write(new PutEphemeral(new Put("key", new byte[] {1}), "job", token));
        EntryId session = node.openSession();
        long before = millis(node);
        assertThat(before).isLessThan(System.currentTimeMillis() + DAY_MILLIS / 2);
        // By the leader's own clock the key is overdue, until an entry corrects its estimate.
        node.await(() -> assertThat(expiry.steadyMillis()).isLessThan(before + TTL_MILLIS));

        step(node);

        node.await(() -> assertThat(millis(node)).isGreaterThan(before + DAY_MILLIS / 2));
        assertHeld(node, session, 1);
        GroupNode<SuiteCommand, SuiteReply> again = restart(node, group);
        assertHeld(again, session, 2);

        // The key still ends with its lease, although nothing else is written.
        again.write(new Renew("job", token, OptionalLong.of(300)));
        again.await(() -> assertThat(key(again)).isInstanceOf(RegistryReply.NotFound.class));
    }

    private static long millis(GroupNode<SuiteCommand, SuiteReply> node) {
        return ((Taken) node.write(new Take(1))).first() / 1_000;
    }

    private static SuiteReply key(GroupNode<SuiteCommand, SuiteReply> node) {
        return done(node.group().query(new Get("key"), Consistency.LOCAL, TIMEOUT));
    }

    private static void assertHeld(
            GroupNode<SuiteCommand, SuiteReply> node, EntryId session, long sequence) {
        Held held = (Held) node.submit(session, sequence, OTHER).orElseThrow();
        assertThat(held.expiresInMillis()).isBetween(TTL_MILLIS / 2, TTL_MILLIS);
        assertThat(key(node)).isInstanceOf(RegistryReply.Value.class);
        assertThat(((LeaseListing) node.query(new ListLeases("", "", 9))).items())
                .singleElement()
                .extracting(LeaseListing.Item::expiresInMillis)
                .matches(left -> left > TTL_MILLIS / 2 && left <= TTL_MILLIS);
        long expiry = ((ExpiresAt) node.query(new NextExpiry())).millis().orElseThrow();
        assertThat(expiry - millis(node)).isBetween(TTL_MILLIS / 2, TTL_MILLIS);
    }

    @Test
    void aStepFiresTheTimersThatAreDueAndKeepsTheSessions() {
        var group = Group.of(GroupNode.GROUP, new Alarms()).withVoters("r1", "r2");
        GroupNode<Alarms.Command, Alarms.Counts> node = start(group, group);
        long now = System.currentTimeMillis();
        EntryId session = node.openSession();
        node.write(new Alarms.Schedule("due", 1, now + DAY_MILLIS / 2));
        node.write(new Alarms.Schedule("later", 1, now + 2 * DAY_MILLIS));
        assertThat(node.submit(session, 1, new Alarms.Note("note")).orElseThrow().of("d")).isZero();

        step(node);

        node.await(() -> assertThat(node.query(new Alarms.Read()).of("d")).isEqualTo(1));
        node.submit(session, 2, new Alarms.Note("note")).orElseThrow();
        GroupNode<Alarms.Command, Alarms.Counts> again = restart(node, group);
        Alarms.Counts counts = again.submit(session, 3, new Alarms.Read()).orElseThrow();
        assertThat(List.of(counts.of("d"), counts.of("l"), counts.of("n")))
                .containsExactly(1L, 0L, 2L);
    }
}
