package io.ringfence.multijvm.harness.load;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.Result;

/** A way into the registry, which tries everything once. */
public interface Door {
    Answer<Result> send(String key, Call call);

    /** Whether it takes keys that end with {@link HttpDoor#PAIR} as two, by transactions. */
    default boolean takesPairs() {
        return false;
    }
}
