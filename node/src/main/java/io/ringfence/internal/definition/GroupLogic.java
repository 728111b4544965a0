package io.ringfence.internal.definition;

import io.ringfence.api.StateMachine;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Kinds;
import java.util.List;

/** The application's code that a group runs. */
public sealed interface GroupLogic<S, C, R> {
    record OfMachine<S, C, R>(StateMachine<S, C, R> machine) implements GroupLogic<S, C, R> {}

    /** A node builds the state machine for these kinds, which includes their storage. */
    record OfEntities<S, C, R>(Kinds kinds) implements GroupLogic<S, C, R> {
        private List<?> entities() {
            return kinds.all().stream().map(Kind::entity).toList();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof OfEntities<?, ?, ?> that && entities().equals(that.entities());
        }

        @Override
        public int hashCode() {
            return entities().hashCode();
        }
    }
}
