package io.ringfence.benchmarks.sharding;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.RetentionCriteria;

/** The value of one key. Its last event is its state. */
public final class ValueEntity
        extends EventSourcedBehavior<ValueEntity.Command, ValueEntity.Value, ValueEntity.Value> {
    static final EntityTypeKey<Command> TYPE = EntityTypeKey.create(Command.class, "value");

    /** Selects the serializer. */
    public interface Cbor {}

    public sealed interface Command extends Cbor {}

    public record Put(String text, ActorRef<Done> replyTo) implements Command {}

    public record Get(ActorRef<Value> replyTo) implements Command {}

    public record Value(String text) implements Cbor {}

    ValueEntity(String key) {
        super(PersistenceId.of(TYPE.name(), key));
    }

    @Override
    public Value emptyState() {
        return new Value("");
    }

    @Override
    public CommandHandler<Command, Value, Value> commandHandler() {
        return (state, command) ->
                command instanceof Put put
                        ? Effect()
                                .persist(new Value(put.text()))
                                .thenReply(put.replyTo(), after -> Done.done())
                        : Effect().reply(((Get) command).replyTo(), state);
    }

    @Override
    public EventHandler<Value, Value> eventHandler() {
        return (state, event) -> event;
    }

    /** Events are never deleted, so the database has less to do than Ringfence's. */
    @Override
    public RetentionCriteria retentionCriteria() {
        return RetentionCriteria.snapshotEvery(100, 2);
    }
}
