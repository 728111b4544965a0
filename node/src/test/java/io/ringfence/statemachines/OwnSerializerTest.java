package io.ringfence.statemachines;

import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.serialization.SerializerWithStringManifest;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.api.AkkaCodec;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A group whose commands and replies use the application's Akka serializer. */
class OwnSerializerTest {
    private final Disk disk = Disk.empty();
    private TestNode node;
    private GroupHandle<Post, Weight> scales;

    /** Commands and queries of a pair of scales. */
    sealed interface Post {
        /** Adds a weight. */
        record Put(int grams) implements Post {}

        /** Reads the total weight. */
        record Weigh() implements Post {}
    }

    /** The total weight. */
    record Weight(int grams) {}

    /** The application's serializer, which Akka creates from the configuration. */
    static final class Posts extends SerializerWithStringManifest {
        @Override
        public int identifier() {
            return 77_002;
        }

        @Override
        public String manifest(Object value) {
            return value.getClass().getSimpleName();
        }

        @Override
        public byte[] toBinary(Object value) {
            int grams = 0;
            if (value instanceof Post.Put put) grams = put.grams();
            if (value instanceof Weight weight) grams = weight.grams();
            return ByteBuffer.allocate(Integer.BYTES).putInt(grams).array();
        }

        @Override
        public Object fromBinary(byte[] bytes, String manifest) {
            int grams = ByteBuffer.wrap(bytes).getInt();
            return switch (manifest) {
                case "Put" -> new Post.Put(grams);
                case "Weigh" -> new Post.Weigh();
                case "Weight" -> new Weight(grams);
                default -> throw new IllegalArgumentException("no kind " + manifest);
            };
        }
    }

    /** The state machine, created with the codec of its actor system. */
    private record Scales(Codec<Post, Weight> codec)
            implements StateMachine<Integer, Post, Weight> {
        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Applied<Integer, Weight> apply(Integer state, Context context, Post command) {
            int sum = state + ((Post.Put) command).grams();
            return new Applied<>(sum, new Weight(sum));
        }

        @Override
        public Weight query(Integer state, Post query) {
            return new Weight(state);
        }

        @Override
        public SnapshotCodec<Integer> snapshots() {
            return new SnapshotCodec<>() {
                @Override
                public Iterator<byte[]> encode(Integer state) {
                    return List.of(ByteBuffer.allocate(4).putInt(state).array()).iterator();
                }

                @Override
                public Integer decode(Iterator<byte[]> records) {
                    return ByteBuffer.wrap(records.next()).getInt();
                }
            };
        }
    }

    private static AkkaCodec<Post, Weight> codec(ActorSystem<?> system) {
        return AkkaCodec.of(system, Post.class, Weight.class);
    }

    @BeforeEach
    void start() {
        Config serializers =
                ConfigFactory.parseString(
                                """
                                akka.actor {
                                  serializers.posts =
                                    "io.ringfence.statemachines.OwnSerializerTest$Posts"
                                  serialization-bindings {
                                    "io.ringfence.statemachines.OwnSerializerTest$Post" = posts
                                    "io.ringfence.statemachines.OwnSerializerTest$Weight" = posts
                                  }
                                }
                                """)
                        .withFallback(disk.journal("scales", "r1"));
        node = TestNode.start("r1", Disk.empty(), new Counter(), serializers, "r1");
        Scales machine = new Scales(codec(node.system()));
        scales = Ringfence.get(node.system()).init(Group.of("scales", machine).withVoters("r1"));
        node.join(node);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void commandsAndRepliesGoThroughTheUsersSerializer() {
        assertThat(done(scales.submit(new Post.Put(70), TestNode.TIMEOUT)))
                .isEqualTo(new Weight(70));
        assertThat(done(scales.session().submit(new Post.Put(5), TestNode.TIMEOUT)))
                .isEqualTo(new Weight(75));
        assertThat(
                        done(
                                RingfenceClient.get(node.system())
                                        .group("scales", codec(node.system()))
                                        .query(new Post.Weigh(), TestNode.TIMEOUT)))
                .isEqualTo(new Weight(75));

        stop();
        start();
        assertThat(done(scales.query(new Post.Weigh(), TestNode.TIMEOUT)))
                .as("read from the journal")
                .isEqualTo(new Weight(75));
    }
}
