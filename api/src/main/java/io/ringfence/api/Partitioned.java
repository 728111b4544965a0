package io.ringfence.api;

/**
 * An event-sourced state machine that is split by key into partitions, each with a state of its
 * own. Run it with {@code Group.of(name, machine).withPartitions(count)}.
 *
 * <pre>{@code
 * public String key(Command command) { return command.account(); }
 *
 * public Decision<Event, Reply> decide(Book book, Context context, Command command) {
 *     if (command instanceof Transfer t && book.covers(t)) {
 *         return send(new Credit(t.to(), t.cents())).persist(new Debited(t), OK);
 *     }
 *     return Decision.reply(REFUSED);
 * }
 * }</pre>
 *
 * @param <S> the state of one partition
 * @param <C> commands and queries
 * @param <E> events
 * @param <R> replies
 */
public interface Partitioned<S, C, E, R> extends EventSourced<S, C, E, R> {
    /**
     * The key of a command or query. Equal keys belong to the same partition. The result must
     * depend only on the command, and must be the same in every release. Called on any thread. It
     * is not called for the queries of {@link PartitionedClient#queryAll}.
     */
    String key(C command);

    /**
     * Starts a decision that sends a command to the partition of its key. The command is stored in
     * the entry of the decision, and is decided exactly once, after all commands that this key has
     * sent to that key before. Its reply is dropped. If its decision throws, it becomes a dead
     * letter, and the later commands between the two keys wait for it.
     */
    default Effects send(C command) {
        return Effects.NONE.send(command);
    }
}
