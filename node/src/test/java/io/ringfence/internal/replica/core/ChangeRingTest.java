package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.Change;
import io.ringfence.api.Codec;
import io.ringfence.protocol.EntryId;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ChangeRingTest {
    private static Codec<String, String> codec() {
        return new Codec<>() {
            @Override
            public byte[] encodeCommand(String command) {
                return encodeReply(command);
            }

            @Override
            public String decodeCommand(byte[] bytes) {
                return decodeReply(bytes);
            }

            @Override
            public byte[] encodeReply(String reply) {
                return reply.getBytes(StandardCharsets.UTF_8);
            }

            @Override
            public String decodeReply(byte[] bytes) {
                return new String(bytes, StandardCharsets.UTF_8);
            }
        };
    }

    private final Codec<String, String> codec = codec();
    private final ChangeRing<String> ring = new ChangeRing<>(codec);

    private Change<String> add(long index, String what) {
        EntryId at = EntryId.of(1 + index / 100, index);
        ring.add(at, codec.encodeReply(what), null);
        return new Change<>(at, what);
    }

    @Test
    void changesComeOutAsTheyWentInWhileTheRingGrowsAndShrinks() {
        SplittableRandom chance = new SplittableRandom(1);
        Deque<Change<String>> expected = new ArrayDeque<>();
        for (int index = 1; index <= 20_000; index++) {
            int bytes = chance.nextInt(20) == 0 ? 2_000 : chance.nextInt(200);
            expected.add(add(index, bytes == 0 ? "" : index + "x".repeat(bytes)));
            int removals = index / 2_000 % 2 == 0 ? chance.nextInt(2) : chance.nextInt(5);
            for (int i = 0; i < removals && !expected.isEmpty(); i++) {
                assertThat(ring.get(0).change()).isEqualTo(expected.remove());
                ring.removeOldest();
            }
            assertThat(ring.size()).isEqualTo(expected.size());
        }
    }

    @Test
    void watchesShareADecodedChangeThatTheRingDoesNotHold() {
        add(1, "small");
        add(2, "x".repeat(ChangeRing.ENCODED_BYTES_MAX + 1));
        for (int position = 0; position < 2; position++) {
            String decoded = ring.get(position).change().what();
            assertThat(ring.get(position).change().what()).isSameAs(decoded);
        }
        var small = new WeakReference<>(ring.get(0).change().what());
        var large = new WeakReference<>(ring.get(1).change().what());
        assertThat(Garbage.isCollected(small)).as("the small change is collected").isTrue();
        assertThat(Garbage.isCollected(large)).as("the large change is collected").isTrue();
        assertThat(ring.get(0).change().what()).isEqualTo("small");
    }
}
