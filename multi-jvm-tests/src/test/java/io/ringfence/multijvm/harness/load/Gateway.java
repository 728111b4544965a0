package io.ringfence.multijvm.harness.load;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.Result;

/** A gateway to the registry, which never retries. */
public interface Gateway {
    Answer<Result> send(String key, Call call);

    /**
     * Whether it treats a key that ends with {@link HttpGateway#PAIR} as two keys, using
     * transactions.
     */
    default boolean takesPairs() {
        return false;
    }
}
