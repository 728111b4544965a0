package io.ringfence.internal.replica.context;

import io.ringfence.Group;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.Internals;
import io.ringfence.internal.definition.GroupLogic;
import io.ringfence.internal.replica.entity.EntityMachine;

/** Turns the description of a group into the state machine that its replicas run. */
public final class Groups {
    private Groups() {}

    /** For entities, each call builds an equal state machine. */
    @SuppressWarnings("unchecked") // Group.of gives a group of entities no types
    public static <S, C, R> StateMachine<S, C, R> machine(Group<S, C, R> group) {
        GroupLogic<S, C, R> logic = Internals.of(group);
        if (logic instanceof GroupLogic.OfEntities<S, C, R> entities) {
            return (StateMachine<S, C, R>)
                    new EventSourcedMachine<>(EntityMachine.of(entities.kinds()));
        }
        return ((GroupLogic.OfMachine<S, C, R>) logic).machine();
    }
}
