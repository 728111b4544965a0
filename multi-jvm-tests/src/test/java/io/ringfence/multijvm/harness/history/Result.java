package io.ringfence.multijvm.harness.history;

/** The response that a client got. A rejected request has none, because nothing happened. */
public sealed interface Result {
    /** The value is stored, as that version. */
    record Stored(long version) implements Result {
        @Override
        public String toString() {
            return "stored as version " + version;
        }
    }

    record Found(String value, long version) implements Result {
        @Override
        public String toString() {
            return "'" + value + "' of version " + version;
        }
    }

    /** There is no such key. */
    record Missing() implements Result {
        @Override
        public String toString() {
            return "not found";
        }
    }

    /** The key is gone; it had that version. */
    record Deleted(long version) implements Result {
        @Override
        public String toString() {
            return "deleted version " + version;
        }
    }

    /** The condition failed: nothing changed. The key's version, {@code ABSENT} without one. */
    record Refused(long current) implements Result {
        @Override
        public String toString() {
            return current == Guard.ABSENT
                    ? "condition failed: absent"
                    : "condition failed: version is " + current;
        }
    }

    /** What the counter says; after the addition, if it was one. */
    record Total(long total) implements Result {
        @Override
        public String toString() {
            return "total " + total;
        }
    }

    /** It may have taken effect, may do so at any later time, or never. */
    record Open(String reason) implements Result {
        @Override
        public String toString() {
            return "open: " + reason;
        }
    }
}
