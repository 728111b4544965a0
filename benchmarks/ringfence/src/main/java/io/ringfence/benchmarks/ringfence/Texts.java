package io.ringfence.benchmarks.ringfence;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import io.ringfence.entity.Migration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Three kinds that differ only in who needs their events. Each value of a command is an event. */
public abstract class Texts<C extends Texts.Command, E extends Texts.Event>
        implements Entity<Texts.State, C, E, Boolean> {
    public record State(String value) {}

    public interface Command {
        String key();

        List<String> values();
    }

    public interface Event {
        String value();
    }

    /** Has neither a consumer nor a retention. */
    public static final class Plain extends Texts<Plain.Put, Plain.Written> {
        public record Put(String key, List<String> values) implements Command {}

        public record Written(String value) implements Event {}

        @Override
        public String name() {
            return "plain";
        }

        @Override
        Plain.Written event(String value) {
            return new Plain.Written(value);
        }
    }

    /** Has the consumers of {@link ConsumerLoad}, and a retention, which a rewind needs. */
    public static final class Waiting extends Texts<Waiting.Put, Waiting.Written> {
        public record Put(String key, List<String> values) implements Command {}

        public record Written(String value) implements Event {}

        @Override
        public String name() {
            return "waiting";
        }

        @Override
        Waiting.Written event(String value) {
            return new Waiting.Written(value);
        }

        @Override
        public Duration retention() {
            return ChronoUnit.FOREVER.getDuration();
        }
    }

    /** Keeps its events for ever. */
    public static final class Kept extends Texts<Kept.Put, Kept.Written> {
        public record Put(String key, List<String> values) implements Command {}

        public record Written(String value) implements Event {}

        @Override
        public String name() {
            return "kept";
        }

        @Override
        Kept.Written event(String value) {
            return new Kept.Written(value);
        }

        @Override
        public Duration retention() {
            return ChronoUnit.FOREVER.getDuration();
        }
    }

    abstract E event(String value);

    @Override
    public String key(C command) {
        return command.key();
    }

    @Override
    public State empty() {
        return new State("");
    }

    @Override
    public Migration<State> migration() {
        return Boolean.getBoolean(FeatureLoad.SECOND_RELEASE_PROPERTY)
                ? Migration.from(State.class).to(State.class, same -> same, same -> same)
                : Entity.super.migration();
    }

    @Override
    public Decision<E, Boolean> decide(State state, Context context, C command) {
        return Decision.persistAll(command.values().stream().map(this::event).toList(), true);
    }

    @Override
    public State apply(State state, E event) {
        return new State(event.value());
    }
}
