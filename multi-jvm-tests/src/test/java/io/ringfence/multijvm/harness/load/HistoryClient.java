package io.ringfence.multijvm.harness.load;

import com.fasterxml.jackson.databind.node.NullNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.Guard;
import io.ringfence.multijvm.harness.history.Result;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/** A sequential client that never retries, and writes only unique values. */
final class HistoryClient {
    /** The suffix under which a key's counter operations form a separate history. */
    private static final String COUNTED = " as a counter";

    private final String name;
    private final Recorder recorder;
    private final Random random;
    private final Map<String, Long> seen = new HashMap<>();
    private int values;

    HistoryClient(String name, Recorder recorder, Random random) {
        this.name = name;
        this.recorder = recorder;
        this.random = random;
    }

    /** Performs a random register operation. */
    void ask(String key, Gateway gateway) {
        Call call = call(key);
        Answer<Result> answer = recorded(key, gateway, call);
        if (answer.isDone()) remember(key, answer.done());
    }

    private Call call(String key) {
        int choice = random.nextInt(20);
        if (choice < 8) return new Call.Get();
        if (choice < 10) return new Call.Delete(choice == 8 ? Guard.none() : lastSeen(key));
        if (choice == 10) return new Call.Put(value(), Guard.absent());
        return new Call.Put(value(), choice < 16 ? lastSeen(key) : Guard.none());
    }

    private String value() {
        return name + "-" + values++;
    }

    private Guard lastSeen(String key) {
        long version = seen.getOrDefault(key, Guard.ABSENT);
        return version == Guard.ABSENT ? Guard.none() : Guard.version(version);
    }

    private void remember(String key, Result result) {
        if (result instanceof Result.Stored r) seen.put(key, r.version());
        else if (result instanceof Result.Found r) seen.put(key, r.version());
        else if (result instanceof Result.Refused r) seen.put(key, r.current());
        else seen.remove(key);
    }

    /** Increments or reads a counter, and also records the underlying registry operations. */
    void count(String key, Gateway gateway) {
        boolean adds = random.nextInt(3) > 0;
        Call call = adds ? new Call.Add(1) : new Call.Read();
        recorder.keep(
                name, key + COUNTED, call, () -> adds ? add(key, gateway) : total(key, gateway));
    }

    private Answer<Result> total(String key, Gateway gateway) {
        return recorded(key, gateway, new Call.Get()).map(r -> new Result.Total(number(r)));
    }

    /**
     * Retries the read and the conditional write until no other client intervenes. An open write
     * leaves the addition open.
     */
    private Answer<Result> add(String key, Gateway gateway) {
        while (true) {
            Answer<Result> read = recorded(key, gateway, new Call.Get());
            // Whatever the outcome of the read, nothing was written.
            if (!read.isDone()) return notRead();
            long total = number(read.done()) + 1;
            Call put = new Call.Put(Long.toString(total), unchanged(read.done()));
            Answer<Result> written = recorded(key, gateway, put);
            boolean refused = written.isDone() && written.done() instanceof Result.Refused;
            if (!refused) return written.map(w -> new Result.Total(total));
        }
    }

    private static Answer<Result> notRead() {
        return new Answer.Rejected<>(Answer.UNREACHED, "not read", NullNode.getInstance());
    }

    private Answer<Result> recorded(String key, Gateway gateway, Call call) {
        return recorder.keep(name, key, call, () -> gateway.send(key, call));
    }

    /** A missing key counts as zero. */
    private static long number(Result read) {
        return read instanceof Result.Found found ? Long.parseLong(found.value()) : 0;
    }

    private static Guard unchanged(Result read) {
        return read instanceof Result.Found found ? Guard.version(found.version()) : Guard.absent();
    }
}
