package io.ringfence.limits;

import static io.ringfence.TestMember.done;
import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.GroupNode;
import io.ringfence.api.Consistency;
import io.ringfence.api.GroupSession;
import io.ringfence.api.Outcome;
import io.ringfence.machines.Registry;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.ListKeys;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node whose budget is so small that each buffer has only its minimum. */
class FullBuffersTest {
    private static final Put LARGE = new Put("k", Payload.wrap(new byte[250_000]), Condition.NONE);
    private static final String LONG_KEY = "k".repeat(500);

    private final Disk disk = Disk.empty();
    private GroupNode<RegistryCommand, RegistryReply> node;
    private GroupHandle<RegistryCommand, RegistryReply> group;

    private void start(String settings) {
        var registry = Group.of(GroupNode.GROUP, Registry.machine()).withVoters("r1");
        String small = "heap.budget = 1 KiB, chunk-store.memory-chunk-bytes = 65536, ";
        node = new GroupNode<>("r1", disk, registry, small + settings);
        group = node.group();
    }

    @AfterEach
    void stop() {
        disk.heal();
        node.close();
    }

    private static <T> List<CompletableFuture<T>> times(
            int count, Supplier<CompletionStage<T>> request) {
        return Stream.generate(() -> request.get().toCompletableFuture()).limit(count).toList();
    }

    private static Rejection rejection(CompletionStage<? extends Outcome<?>> request) {
        Outcome<?> outcome = request.toCompletableFuture().join();
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        return ((Outcome.Rejected<?>) outcome).rejection();
    }

    private static void assertOverloaded(
            List<? extends CompletionStage<? extends Outcome<?>>> all, String cause) {
        Rejection last = rejection(all.get(all.size() - 1));
        assertThat(last).isInstanceOf(Rejection.Overloaded.class);
        assertThat(last.full()).isFalse();
        assertThat(last.reason()).contains(cause);
    }

    @Test
    void whatWaitsIsLimitedInBytesAndMakesRoomWhenItIsDone() {
        start("");
        var writes = times(4, () -> group.submit(LARGE, TIMEOUT));
        assertOverloaded(writes, "3 requests with 750");
        GroupSession<RegistryCommand, RegistryReply> session = group.session();
        var inSession = times(4, () -> session.submit(LARGE, TIMEOUT));
        assertOverloaded(inSession, "3 commands with 750");

        node.join(node);
        Stream.concat(writes.stream(), inSession.stream()).forEach(CompletableFuture::join);
        done(writes.get(0));
        for (int i = 0; i < 4; i++) done(group.submit(LARGE, TIMEOUT));
        done(session.submit(LARGE, TIMEOUT));
    }

    @Test
    @Tag("ci")
    void waitingReadsAndWatchesAreLimitedInBytes() {
        start("");
        Get get = new Get(LONG_KEY);
        ListKeys keys = new ListKeys(LONG_KEY, "", 1);
        var reads = times(1_500, () -> group.query(get, Consistency.LOCAL, TIMEOUT));
        var watches = times(1_500, () -> group.changes(keys, Index.of(1), TIMEOUT));
        assertOverloaded(watches, " watches with ");
        node.join(node);
        reads.forEach(CompletableFuture::join);
        Put put = new Put(LONG_KEY, Payload.EMPTY, Condition.NONE);
        EntryId at =
                ((Outcome.Done<?>) group.submit(put, TIMEOUT).toCompletableFuture().join()).at();
        watches.forEach(CompletableFuture::join);
        done(group.changes(keys, Index.of(1), TIMEOUT));

        disk.hang();
        group.submit(put, TIMEOUT);
        Consistency later = Consistency.atLeast(at.index().value() + 1);
        var waiting = times(1_500, () -> group.query(get, later, TIMEOUT));
        assertOverloaded(waiting, " reads with ");
        disk.heal();
        waiting.forEach(CompletableFuture::join);
        done(group.query(get, later, TIMEOUT));
    }

    @Test
    @Tag("ci")
    void theLeaderTakesNoMoreThanItsShareOfCommandsThatTimedOut() {
        start("");
        node.join(node);
        done(group.submit(LARGE, TIMEOUT));
        disk.hang();
        node.await(
                () -> {
                    var write = group.submit(LARGE, TIMEOUT.dividedBy(1_000));
                    assertThat(rejection(write)).isInstanceOf(Rejection.Overloaded.class);
                });
        disk.heal();
        node.await(() -> done(group.submit(LARGE, TIMEOUT)));
        assertThat(done(group.snapshot(TIMEOUT)).index().value()).isLessThan(12);
    }

    /** Opens sessions that each remember a large reply, until the group takes no more. */
    private List<EntryId> fillSessions() {
        node.join(node);
        done(group.submit(LARGE, TIMEOUT));
        List<EntryId> sessions = new ArrayList<>();
        for (int i = 0; i < 17; i++) sessions.add(done(group.openSession(TIMEOUT)).id());
        for (EntryId session : sessions) done(get(session, 1, 1));
        return sessions;
    }

    private CompletionStage<Outcome<RegistryReply>> get(EntryId session, long number, long below) {
        return group.submit(new Get("k"), new InSession(session, number, below), TIMEOUT);
    }

    @Test
    @Tag("ci")
    void theRepliesOfAllSessionsHaveOneLimit() {
        start("");
        List<EntryId> sessions = fillSessions();
        assertThat(rejection(group.openSession(TIMEOUT)))
                .isInstanceOf(Rejection.SessionsFull.class);
        assertThat(rejection(get(sessions.get(0), 2, 1)).reason())
                .contains("the limit is 4194304 bytes");
        done(get(sessions.get(0), 1, 1));
        done(get(sessions.get(0), 2, 2));

        done(group.closeSession(sessions.get(1), TIMEOUT));
        done(get(sessions.get(0), 3, 2));
    }

    @Test
    @Tag("ci")
    void atTheLimitOfRepliesTheLeaderClosesAnIdleSession() {
        start("sessions.time-to-live = 2 minutes");
        List<EntryId> sessions = fillSessions();
        node.await(() -> done(group.openSession(TIMEOUT)));
        assertThat(sessions)
                .filteredOn(s -> get(s, 1, 1).toCompletableFuture().join() instanceof Outcome.Done)
                .hasSizeLessThan(sessions.size());
    }
}
