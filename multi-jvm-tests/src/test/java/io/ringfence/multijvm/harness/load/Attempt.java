package io.ringfence.multijvm.harness.load;

import com.fasterxml.jackson.databind.node.NullNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Registry.Written;

/**
 * One attempt at a write.
 *
 * @param sentNanos on this JVM's monotonic clock
 */
public record Attempt(
        String key,
        String value,
        String node,
        Answer<Written> answer,
        long sentNanos,
        long answeredNanos) {
    static Attempt unreachable(String key, String value) {
        long now = System.nanoTime();
        Answer<Written> answer =
                new Answer.Rejected<>(Answer.UNREACHED, "no node runs", NullNode.getInstance());
        return new Attempt(key, value, "none", answer, now, now);
    }

    public Written written() {
        return answer.done();
    }
}
