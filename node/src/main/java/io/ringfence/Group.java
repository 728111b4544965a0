package io.ringfence;

import io.ringfence.api.EventSourced;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.Facade;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.codec.JacksonVersion;
import io.ringfence.entity.Entity;
import io.ringfence.entity.internal.Kinds;
import io.ringfence.internal.definition.GroupLogic;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The description of a group: its name, its state machine, its voters. Immutable; every node must
 * be given an equal one.
 */
public final class Group<S, C, R> extends Facade<GroupLogic<S, C, R>> {
    /** The name of a partition adds a dash and two digits. */
    private static final int PARTITIONED_NAME_MAX = 61;

    private final String name;
    private final GroupLogic<S, C, R> logic;
    private final List<String> voters;
    private final int partitions;

    private Group(String name, GroupLogic<S, C, R> logic, List<String> voters, int partitions) {
        JacksonVersion.check();
        if (!name.matches("[A-Za-z0-9_-]{1,64}")) {
            throw new IllegalArgumentException(
                    "a group's name must be 1 to 64 of the characters a-z A-Z 0-9 _ -, but was '"
                            + name
                            + "'");
        }
        this.name = name;
        this.logic = logic;
        this.voters = List.copyOf(voters);
        this.partitions = partitions;
        if (partitions != 0) checkPartitions(partitions);
    }

    private void checkPartitions(int count) {
        if (count < 1 || count > Partition.COUNT_MAX) {
            throw new IllegalArgumentException(
                    "the number of partitions must be from 1 to "
                            + Partition.COUNT_MAX
                            + ", but is "
                            + count);
        }
        if (name.length() > PARTITIONED_NAME_MAX) {
            throw new IllegalArgumentException(
                    "the name of a group with partitions may have "
                            + PARTITIONED_NAME_MAX
                            + " characters");
        }
        if (logic instanceof GroupLogic.OfMachine<S, C, R> own
                && !EventSourcedMachine.isPartitioned(own.machine())) {
            throw new IllegalArgumentException(
                    "the group "
                            + name
                            + " has partitions, so its state machine must implement Partitioned");
        }
    }

    /**
     * Creates a group without voters. Name them with {@link #withVoters}.
     *
     * @param name 1 to 64 of the characters {@code a-z A-Z 0-9 _ -}
     */
    public static <S, C, R> Group<S, C, R> of(String name, StateMachine<S, C, R> machine) {
        return new Group<>(name, new GroupLogic.OfMachine<>(machine), List.of(), 0);
    }

    /**
     * Creates a group for an event-sourced state machine. Name its voters with {@link #withVoters}.
     */
    public static <S, C, E, R> Group<S, C, R> of(String name, EventSourced<S, C, E, R> machine) {
        return of(name, new EventSourcedMachine<>(machine));
    }

    /**
     * Creates a group for one or more kinds of entity. It has one partition, unless you call {@link
     * #withPartitions}. A later release may add kinds.
     *
     * @throws IllegalArgumentException if two kinds have the same name, or take the same command
     */
    public static Group<?, ?, ?> of(String name, Entity<?, ?, ?, ?>... kinds) {
        JacksonVersion.check();
        return new Group<>(
                name, new GroupLogic.OfEntities<>(Kinds.of(List.of(kinds))), List.of(), 1);
    }

    /** Names the replicas that vote; an odd number is best. With partitions, the initial nodes. */
    public Group<S, C, R> withVoters(String... replicas) {
        return withVoters(List.of(replicas));
    }

    public Group<S, C, R> withVoters(List<String> replicas) {
        return new Group<>(name, logic, replicas, partitions);
    }

    /**
     * Splits the state of a {@link io.ringfence.api.Partitioned} state machine by key. Each
     * partition has three replicas, or one on each initial node if there are fewer. Take about one
     * for each node. Only entities can change the number later, by the restore of a backup.
     *
     * @param count from 1 to 64
     */
    public Group<S, C, R> withPartitions(int count) {
        checkPartitions(count);
        return new Group<>(name, logic, voters, count);
    }

    /** The names of this group and of its partitions. */
    List<String> names() {
        return Stream.concat(
                        Stream.of(name),
                        IntStream.range(0, partitions).mapToObj(p -> Partition.name(name, p)))
                .toList();
    }

    public String name() {
        return name;
    }

    public List<String> voters() {
        return voters;
    }

    /** The number of partitions; 0 for a group without partitions. */
    public int partitions() {
        return partitions;
    }

    @Override
    protected GroupLogic<S, C, R> internals() {
        return logic;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Group<?, ?, ?> that
                && name.equals(that.name)
                && logic.equals(that.logic)
                && voters.equals(that.voters)
                && partitions == that.partitions;
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, logic, voters, partitions);
    }

    @Override
    public String toString() {
        return "the group " + name + " of " + voters;
    }
}
