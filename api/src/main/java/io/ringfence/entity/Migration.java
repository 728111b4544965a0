package io.ringfence.entity;

import com.fasterxml.jackson.core.type.TypeReference;
import io.ringfence.api.internal.Facade;
import io.ringfence.api.internal.MigrationStep;
import java.lang.invoke.MethodType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The classes that a kind's state has had, and the conversions between them. The first class is
 * revision 1, and each {@link #to} adds a revision. A stored state is converted whenever it is
 * read, and the entity's next event stores the result. Immutable.
 *
 * <pre>{@code
 * public Migration<State> migration() {
 *     return Migration.from(Integer.class)
 *             .to(State.class, items -> new State(items, 0), State::items);
 * }
 * }</pre>
 *
 * <p>An idle entity keeps its revision, so later releases keep all steps and their classes, until
 * {@code ringfence rewrite KIND} has converted all entities: see {@link #from(int, Class)}. Nodes
 * and clients call the conversions, on any thread. Their results must depend only on their
 * argument, which they must not change.
 *
 * @param <S> the class of the last revision
 */
public final class Migration<S> extends Facade<List<MigrationStep>> {
    private final List<MigrationStep> steps;

    private Migration(List<MigrationStep> steps) {
        this.steps = steps;
    }

    /** For a state that has never been restructured. */
    static <S> Migration<S> none() {
        return new Migration<>(List.of());
    }

    /** Starts with the class that the state had first. That class may have been renamed. */
    public static <S> Migration<S> from(Class<S> first) {
        return from(1, first);
    }

    /** Starts with a generic type, such as {@code new TypeReference<List<String>>() {}}. */
    public static <S> Migration<S> from(TypeReference<S> first) {
        return from(1, first);
    }

    /**
     * Starts with a later revision, and so drops the steps before it. A group refuses such a
     * release until {@code ringfence rewrite KIND} has converted its states to that revision.
     *
     * @param revision the number that this class has had so far
     * @throws IllegalArgumentException if the revision is less than 1
     */
    public static <S> Migration<S> from(int revision, Class<S> first) {
        return startingWith(revision, boxed(first));
    }

    /** Like {@link #from(int, Class)}, for a generic type. */
    public static <S> Migration<S> from(int revision, TypeReference<S> first) {
        return startingWith(revision, first.getType());
    }

    private static <S> Migration<S> startingWith(int revision, Type first) {
        if (revision < 1) {
            throw new IllegalArgumentException(
                    "the revision is " + revision + ", but must be at least 1");
        }
        return new Migration<>(
                List.of(new MigrationStep(revision, first, same -> same, same -> same)));
    }

    /**
     * Adds a revision. A client without this step cannot read the states that it has converted.
     *
     * <p>Until the release is active, a field that a command has changed is stored as {@code back}
     * returns it, and other fields keep their stored values. So 1,250 cents that the release reads
     * as 12 euros, and raises to 13, become 1,300 cents. The elements of a list are matched to the
     * stored ones by their content, by their field {@code id}, or else by their first field and
     * their first text. A write waits if an element that loses data cannot be matched.
     *
     * @param forward converts a state of the revision before. If it throws or returns null, the
     *     commands and reads of that entity are rejected, and its stored state stays as it is
     * @param back converts a new state to the revision before, which is stored until the release is
     *     active. A command waits for the activation if {@code back} throws, or if {@code forward}
     *     does not give the same state again
     */
    @SuppressWarnings("unchecked") // each function gets only the values of its own revision
    public <T> Migration<T> to(
            Class<T> next,
            Function<? super S, ? extends T> forward,
            Function<? super T, ? extends S> back) {
        MigrationStep step =
                new MigrationStep(
                        steps.get(steps.size() - 1).revision() + 1,
                        boxed(next),
                        (Function<Object, ?>) Objects.requireNonNull(forward, "forward"),
                        (Function<Object, ?>) Objects.requireNonNull(back, "back"));
        return new Migration<>(Stream.concat(steps.stream(), Stream.of(step)).toList());
    }

    /** Kotlin's {@code Int::class.java} is primitive, and a type argument never is. */
    private static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    @Override
    protected List<MigrationStep> internals() {
        return steps;
    }
}
