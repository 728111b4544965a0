package io.ringfence.app.recorded;

import static io.ringfence.app.recorded.Nodes.TIMEOUT;
import static io.ringfence.app.recorded.Nodes.done;
import static io.ringfence.app.recorded.Nodes.join;

import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A sample without partitions. One session submits its commands, and remembers all replies. */
abstract class PlainSample<C, R> implements Sample {
    private final Group<?, C, R> group;
    private EntryId session;
    private long recorded;

    PlainSample(Group<?, C, R> group) {
        this.group = group.withVoters(Nodes.IDS);
    }

    /** The command of {@link #submit}. */
    abstract C numbered(int number);

    String show(R reply) {
        return String.valueOf(reply);
    }

    @Override
    public Group<?, C, R> group() {
        return group;
    }

    GroupHandle<C, R> handle(ReplicaHost<?, ?> host) {
        return join(host.group(group).handle());
    }

    /** The state machine may reject the command. */
    Outcome<R> write(ReplicaHost<?, ?> host, C command) {
        if (session == null) session = done(handle(host).openSession(TIMEOUT)).id();
        return join(inSession(host, command, ++recorded, TIMEOUT));
    }

    private CompletionStage<Outcome<R>> inSession(
            ReplicaHost<?, ?> host, C command, long sequence, Duration within) {
        return handle(host).submit(command, new InSession(session, sequence, 1), within);
    }

    @Override
    public String notes() {
        return session.epoch() + " " + session.index() + " " + recorded;
    }

    @Override
    public void resume(String notes) {
        long[] numbers = Stream.of(notes.split(" ")).mapToLong(Long::parseLong).toArray();
        session = EntryId.of(numbers[0], numbers[1]);
        recorded = numbers[2];
    }

    @Override
    public CompletionStage<Outcome<R>> submit(ReplicaHost<?, ?> host, int number, Duration within) {
        return inSession(host, numbered(number), recorded + number, within);
    }

    /** A session that had forgotten a reply would apply the command, and change the state. */
    @Override
    public List<String> resend(ReplicaHost<?, ?> host) {
        return LongStream.rangeClosed(1, recorded)
                .mapToObj(sequence -> inSession(host, numbered(0), sequence, TIMEOUT))
                .toList()
                .stream()
                .map(reply -> describe(join(reply)))
                .toList();
    }

    private String describe(Outcome<R> outcome) {
        if (outcome instanceof Outcome.Rejected<R> rejected
                && rejected.rejection() instanceof Rejection.Failed failed) {
            return "failed: " + failed.message();
        }
        return show(Nodes.result(outcome));
    }

    @Override
    public List<EntryId> snapshot(ReplicaHost<?, ?> host) {
        return List.of(done(handle(host).snapshot(TIMEOUT)));
    }

    @Override
    public List<List<ReplicaStatus>> replicas(ReplicaHost<?, ?> host) {
        return List.of(join(handle(host).cluster()));
    }
}
