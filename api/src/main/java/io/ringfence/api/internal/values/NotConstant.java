package io.ringfence.api.internal.values;

/** Says what a default does that is not known to give the same result on every node. */
final class NotConstant extends RuntimeException {
    NotConstant(String what) {
        super(what, null, false, false);
    }
}
