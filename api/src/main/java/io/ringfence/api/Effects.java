package io.ringfence.api;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * The timers, the outboxes and the messages of a {@link Decision}. They take effect in the same
 * entry as its events, or not at all. Immutable.
 *
 * <pre>{@code
 * return Decision.schedule(seat, until).persist(new Held(seat, customer, until), OK);
 * return Decision.cancel(seat).publish("payments").persist(new Confirmed(seat), OK);
 * }</pre>
 *
 * <p>The chain ends with the events, because Java infers the types only of its last call.
 */
public final class Effects {
    public static final Effects NONE =
            new Effects(TreePMap.empty(), TreePSet.empty(), TreePVector.empty(), false, null);

    /** The maximum length of a timer's key, in characters. */
    public static final int KEY_LENGTH_MAX = 1_024;

    private static final Pattern OUTBOX = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    private final TreePMap<String, Optional<Instant>> timers;
    private final TreePSet<String> outboxes;
    private final PVector<Object> messages;
    private final boolean deletesEntity;

    /** Null unless the decision replies from the state after its events. */
    private final Function<Object, ?> laterReply;

    private Effects(
            TreePMap<String, Optional<Instant>> timers,
            TreePSet<String> outboxes,
            PVector<Object> messages,
            boolean deletesEntity,
            Function<Object, ?> laterReply) {
        this.laterReply = laterReply;
        this.deletesEntity = deletesEntity;
        this.messages = messages;
        this.timers = timers;
        this.outboxes = outboxes;
    }

    /**
     * Schedules a timer, in place of any timer with that key. The leader calls {@link
     * EventSourced#onTimer} once the replicated clock has reached that time.
     *
     * @throws IllegalArgumentException if the key is too long, or is not valid Unicode
     */
    public Effects schedule(String key, Instant at) {
        return new Effects(
                timers.plus(checkedKey(key), Optional.of(at)),
                outboxes,
                messages,
                deletesEntity,
                laterReply);
    }

    /** Cancels the timer with that key, if there is one. */
    public Effects cancel(String key) {
        return new Effects(
                timers.plus(checkedKey(key), Optional.empty()),
                outboxes,
                messages,
                deletesEntity,
                laterReply);
    }

    /**
     * Also puts the events of the decision into that outbox.
     *
     * @param outbox 1 to 64 of the characters {@code a-z A-Z 0-9 _ -}
     */
    public Effects publish(String outbox) {
        return new Effects(
                timers, outboxes.plus(checkedOutbox(outbox)), messages, deletesEntity, laterReply);
    }

    /**
     * Also sends a command to the partition of its key: see {@link Partitioned#send}. Start the
     * chain with that method if you can, because the compiler checks its argument. This does not
     * send anything to the outbox of {@link #publish}.
     *
     * @param command of the state machine's command type; any other value rejects the decision
     */
    public Effects send(Object command) {
        return new Effects(
                timers,
                outboxes,
                messages.plus(Objects.requireNonNull(command, "command")),
                deletesEntity,
                laterReply);
    }

    /** Adds what {@code Entity.delete()} starts. Any other state machine's decision is rejected. */
    public Effects deleteEntity() {
        return new Effects(timers, outboxes, messages, true, laterReply);
    }

    /** The decision with these effects and one event. */
    public <E, R> Decision<E, R> persist(E event, R reply) {
        return new Decision<>(List.of(event), reply, this);
    }

    /** The decision with these effects and several events. */
    public <E, R> Decision<E, R> persistAll(List<? extends E> events, R reply) {
        return new Decision<>(List.copyOf(events), reply, this);
    }

    /** Like {@link Decision#persistThenReply}, with these effects. */
    public <S, E, R> Decision<E, R> persistThenReply(E event, Function<S, ? extends R> reply) {
        return persistAllThenReply(List.of(event), reply);
    }

    /** Like {@link Decision#persistAllThenReply}, with these effects. */
    @SuppressWarnings("unchecked") // a function of another type fails when it is called
    public <S, E, R> Decision<E, R> persistAllThenReply(
            List<? extends E> events, Function<S, ? extends R> reply) {
        var later = (Function<Object, ?>) Objects.requireNonNull(reply, "reply");
        return new Effects(timers, outboxes, messages, deletesEntity, later)
                .persistAll(events, null);
    }

    /** Null if the decision has no such function. */
    Object replyFrom(Object after) {
        return laterReply == null ? null : laterReply.apply(after);
    }

    /** The decision with these effects and no event. */
    public <E, R> Decision<E, R> reply(R reply) {
        return new Decision<>(List.of(), reply, this);
    }

    /** The time of each timer by its key; empty for a timer that is cancelled. */
    public SortedMap<String, Optional<Instant>> timers() {
        return timers;
    }

    public SortedSet<String> outboxes() {
        return outboxes;
    }

    /** The commands that are sent, in order. */
    public List<Object> messages() {
        return messages;
    }

    public boolean isEmpty() {
        return timers.isEmpty() && outboxes.isEmpty() && messages.isEmpty() && !deletesEntity;
    }

    /** Whether the decision deletes its entity. */
    public boolean deletesEntity() {
        return deletesEntity;
    }

    private static String checkedKey(String key) {
        if (key.length() > KEY_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "a timer's key has "
                            + key.length()
                            + " characters, and the limit is "
                            + KEY_LENGTH_MAX);
        }
        if (key.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
            throw new IllegalArgumentException("a timer's key contains half a surrogate pair");
        }
        return key;
    }

    /**
     * Returns the name if it is valid for an outbox.
     *
     * @throws IllegalArgumentException otherwise
     */
    public static String checkedOutbox(String name) {
        if (OUTBOX.matcher(name).matches()) return name;
        throw new IllegalArgumentException(
                "an outbox's name must be 1 to 64 of the characters a-z A-Z 0-9 _ -");
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Effects that
                && timers.equals(that.timers)
                && outboxes.equals(that.outboxes)
                && messages.equals(that.messages)
                && deletesEntity == that.deletesEntity
                && Objects.equals(laterReply, that.laterReply);
    }

    @Override
    public int hashCode() {
        return Objects.hash(timers, outboxes, messages, deletesEntity, laterReply);
    }

    @Override
    public String toString() {
        String sent = messages.isEmpty() ? "" : ", messages=" + messages;
        String end = deletesEntity ? ", deletesEntity]" : "]";
        return "Effects[timers=" + timers + ", outboxes=" + outboxes + sent + end;
    }
}
