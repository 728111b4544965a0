package io.ringfence.http.internal.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientMemoryTest {
    private static final int MIB = 1 << 20;

    private final ClientMemory memory = new ClientMemory(10 * MIB);
    private final List<String> evicted = new ArrayList<>();

    @Test
    void theOldestAreEvictedUntilTheRestFits() {
        ClientMemory.Hold<String> first = hold("a", 3);
        hold("b", 3);
        hold("c", 3);
        hold("d", 6);
        assertThat(evicted).containsExactly("a", "b");
        assertThat(first.content()).isEmpty();
        first.release();
        assertThat(memory.bytes() / MIB).isEqualTo(9);
    }

    @Test
    void oneClientCanGetMoreThanTheLimit() {
        assertThat(hold("a", 11).take()).contains("a");
        assertThat(evicted).isEmpty();
    }

    @Test
    void commandsInFlightAreNotEvictedAndTakeHalfAtMost() {
        ClientMemory.Hold<String> command = hold("a", 3);
        assertThat(command.pin()).isTrue();
        ClientMemory.Hold<String> second = hold("b", 3);
        assertThat(second.pin()).isFalse();
        hold("c", 6);
        assertThat(evicted).containsExactly("b");
        command.release();
        assertThat(hold("d", 3).pin()).isTrue();
    }

    private ClientMemory.Hold<String> hold(String name, int mebibytes) {
        return memory.hold(name, (long) mebibytes * MIB, () -> evicted.add(name));
    }
}
