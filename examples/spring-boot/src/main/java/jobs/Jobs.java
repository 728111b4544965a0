package jobs;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.EventSourced;
import java.time.Duration;
import java.time.Instant;
import org.pcollections.OrderedPSet;
import org.pcollections.TreePMap;
import org.springframework.stereotype.Component;

/** The job queue. The name of the bean is the name of its group. */
@Component("jobs")
public class Jobs implements EventSourced<Jobs.State, Jobs.Command, Jobs.Event, Jobs.Reply> {
    static final int ATTEMPTS = 3;
    static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);

    /** A finished job is remembered for this long, so that its requests can be repeated. */
    static final Duration REMEMBERED = Duration.ofHours(1);

    public sealed interface Command {}

    public record Enqueue(String id, String payload) implements Command {}

    /** Takes the oldest job that is ready, until that many seconds pass without a heartbeat. */
    public record Claim(int seconds) implements Command {}

    public record Heartbeat(String id, long token, int seconds) implements Command {}

    public record Complete(String id, long token, String result) implements Command {}

    public record Fail(String id, long token, String error) implements Command {}

    public record Read(String id) implements Command {}

    public sealed interface Event {
        String id();
    }

    public record Enqueued(String id, String payload) implements Event {}

    public record Claimed(String id, long token) implements Event {}

    public record AttemptFailed(String id, String error) implements Event {}

    public record BackoffEnded(String id) implements Event {}

    public record Finished(String id, Status status, String outcome, int attempts)
            implements Event {}

    public record Forgotten(String id) implements Event {}

    public enum Status {
        READY,
        RUNNING,
        BACKOFF,
        COMPLETED,
        FAILED
    }

    public sealed interface Reply {}

    /** {@code token} is that of the last claim, and {@code outcome} a result or an error. */
    public record Job(
            String id, String payload, Status status, long token, int attempts, String outcome)
            implements Reply {
        Job with(Status next, String text) {
            return new Job(id, payload, next, token, attempts, text);
        }
    }

    public record NoJob() implements Reply {}

    public record State(TreePMap<String, Job> jobs, OrderedPSet<String> ready) {
        State with(Job job) {
            return new State(
                    jobs.plus(job.id(), job),
                    job.status() == Status.READY ? ready.plus(job.id()) : ready.minus(job.id()));
        }
    }

    @Override
    public State empty() {
        return new State(TreePMap.empty(), OrderedPSet.empty());
    }

    @Override
    public Decision<Event, Reply> decide(State state, Context context, Command command) {
        if (command instanceof Enqueue c) return enqueue(state, c);
        if (command instanceof Claim c) return claim(state, context, c);
        if (command instanceof Heartbeat c) {
            return Decision.schedule(c.id(), timeout(context, c.seconds()))
                    .reply(running(state, c.id(), c.token()));
        }
        if (command instanceof Complete c) return complete(state, context, c);
        if (command instanceof Fail c) {
            return fail(context, running(state, c.id(), c.token()), c.error());
        }
        Job job = state.jobs().get(((Read) command).id());
        return Decision.reply(job == null ? new NoJob() : job);
    }

    private Decision<Event, Reply> enqueue(State state, Enqueue c) {
        if (!c.id().matches("[\\w-]{1,64}")) {
            throw new IllegalArgumentException("an id has 1 to 64 letters, digits, - or _");
        }
        Job known = state.jobs().get(c.id());
        return known != null
                ? Decision.reply(known)
                : persist(Effects.NONE, new Enqueued(c.id(), c.payload()));
    }

    private Decision<Event, Reply> claim(State state, Context context, Claim c) {
        if (state.ready().isEmpty()) return Decision.reply(new NoJob());
        String id = state.ready().iterator().next();
        Event claimed = new Claimed(id, context.entryId().index().value());
        return persist(Decision.schedule(id, timeout(context, c.seconds())), claimed);
    }

    private Decision<Event, Reply> complete(State state, Context context, Complete c) {
        Job job = state.jobs().get(c.id());
        boolean repeated =
                job != null && job.status() == Status.COMPLETED && job.token() == c.token();
        if (repeated) return Decision.reply(job);
        return finish(context, running(state, c.id(), c.token()), Status.COMPLETED, c.result());
    }

    private Decision<Event, Reply> fail(Context context, Job job, String error) {
        if (job.attempts() >= ATTEMPTS) return finish(context, job, Status.FAILED, error);
        Instant again = context.time().plus(FIRST_BACKOFF.multipliedBy(1L << (job.attempts() - 1)));
        return persist(Decision.schedule(job.id(), again), new AttemptFailed(job.id(), error));
    }

    private Decision<Event, Reply> finish(Context context, Job job, Status status, String outcome) {
        Effects effects =
                Decision.schedule(job.id(), context.time().plus(REMEMBERED))
                        .publish("webhook")
                        .publish("finished");
        // PostgreSQL's text cannot hold a NUL.
        return persist(
                effects,
                new Finished(job.id(), status, outcome.replace('\0', ' '), job.attempts()));
    }

    /** Each job has at most one timer, whose meaning follows from the job's status. */
    @Override
    public Decision<Event, Reply> onTimer(State state, Context context, String id) {
        Job job = state.jobs().get(id);
        if (job == null) return Decision.reply(null);
        return switch (job.status()) {
            case RUNNING -> fail(context, job, "the worker sent no heartbeat");
            case BACKOFF -> Decision.persist(new BackoffEnded(id), null);
            default -> Decision.persist(new Forgotten(id), null);
        };
    }

    @Override
    public State apply(State state, Event event) {
        Job job = state.jobs().get(event.id());
        if (event instanceof Enqueued e) {
            return state.with(new Job(e.id(), e.payload(), Status.READY, 0, 0, ""));
        }
        if (event instanceof Claimed e) {
            return state.with(
                    new Job(
                            e.id(),
                            job.payload(),
                            Status.RUNNING,
                            e.token(),
                            job.attempts() + 1,
                            ""));
        }
        if (event instanceof AttemptFailed e) {
            return state.with(job.with(Status.BACKOFF, e.error()));
        }
        if (event instanceof BackoffEnded) return state.with(job.with(Status.READY, job.outcome()));
        if (event instanceof Finished e) return state.with(job.with(e.status(), e.outcome()));
        return new State(state.jobs().minus(event.id()), state.ready());
    }

    /** A full group still lets the workers finish its jobs. */
    @Override
    public boolean mayGrow(Command command) {
        return command instanceof Enqueue;
    }

    private Decision<Event, Reply> persist(Effects effects, Event event) {
        return effects.persistThenReply(event, (State after) -> after.jobs().get(event.id()));
    }

    private static Job running(State state, String id, long token) {
        Job job = state.jobs().get(id);
        if (job != null && job.status() == Status.RUNNING && job.token() == token) return job;
        throw new IllegalStateException("the job is not running under that token");
    }

    private static Instant timeout(Context context, int seconds) {
        if (seconds < 1 || seconds > 3_600) {
            throw new IllegalArgumentException("seconds must be from 1 to 3600");
        }
        return context.time().plusSeconds(seconds);
    }
}
