package io.ringfence.multijvm.harness.history;

/** A client's request for a key: the first three for a register, the last two for a counter. */
public sealed interface Call {
    record Get() implements Call {
        @Override
        public String toString() {
            return "get";
        }
    }

    record Put(String value, Guard guard) implements Call {
        @Override
        public String toString() {
            return "put '" + value + "'" + guard;
        }
    }

    record Delete(Guard guard) implements Call {
        @Override
        public String toString() {
            return "delete" + guard;
        }
    }

    record Add(long amount) implements Call {
        @Override
        public String toString() {
            return "add " + amount;
        }
    }

    record Read() implements Call {
        @Override
        public String toString() {
            return "read";
        }
    }

    /** A read-only call with an unknown result can be left out of the order. */
    default boolean changesNothing() {
        return this instanceof Get || this instanceof Read;
    }

    default boolean isOfCounter() {
        return this instanceof Add || this instanceof Read;
    }
}
