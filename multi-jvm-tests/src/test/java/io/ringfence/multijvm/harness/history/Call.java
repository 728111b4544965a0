package io.ringfence.multijvm.harness.history;

/** What a client asked of a key: of a register the first three, of a counter the last two. */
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

    /** One that changes nothing needs no place in the order when nobody knows its answer. */
    default boolean changesNothing() {
        return this instanceof Get || this instanceof Read;
    }

    default boolean isOfCounter() {
        return this instanceof Add || this instanceof Read;
    }
}
