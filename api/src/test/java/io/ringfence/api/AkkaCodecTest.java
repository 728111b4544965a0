package io.ringfence.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.serialization.SerializerWithStringManifest;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AkkaCodecTest {
    /** Version 1, serializer 77,001, the two-byte manifest "p1", and the serializer's payload. */
    private static final String GOLDEN = "01" + "00012cc9" + "0002" + "7031" + "6c65667433";

    private static final Config SETTINGS =
            ConfigFactory.parseString(
                    """
                    akka.actor {
                      provider = local
                      allow-java-serialization = off
                      serializers.parcels = "io.ringfence.api.AkkaCodecTest$Parcels"
                      serialization-bindings {
                        "io.ringfence.api.AkkaCodecTest$Parcel" = parcels
                        "io.ringfence.api.AkkaCodecTest$Stamp" = parcels
                      }
                    }
                    """);
    private static final ActorTestKit KIT =
            ActorTestKit.create("codec", SETTINGS.withFallback(ConfigFactory.load()));

    private final AkkaCodec<Parcel, String> codec =
            AkkaCodec.of(KIT.system(), Parcel.class, String.class);

    /** A user's command. */
    record Parcel(String to, int weight) {}

    /** Bound to the same serializer, but not a command. */
    record Stamp() {}

    /** A class that no serializer is configured for. */
    record Unbound() {}

    /** A user's serializer. */
    static final class Parcels extends SerializerWithStringManifest {
        @Override
        public int identifier() {
            return 77_001;
        }

        @Override
        public String manifest(Object value) {
            return value instanceof Stamp ? "s1" : "p1";
        }

        @Override
        public byte[] toBinary(Object value) {
            String text = value instanceof Parcel p ? p.to() + p.weight() : "";
            return text.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public Object fromBinary(byte[] bytes, String manifest) {
            if (manifest.equals("s1")) return new Stamp();
            if (!manifest.equals("p1")) throw new IllegalStateException("no kind " + manifest);
            String text = new String(bytes, StandardCharsets.UTF_8);
            int last = text.length() - 1;
            return new Parcel(text.substring(0, last), Integer.parseInt(text.substring(last)));
        }
    }

    @AfterAll
    static void end() {
        KIT.shutdownTestKit();
    }

    @Test
    void aCommandIsWrittenByTheUsersSerializerAndReadAgain() {
        byte[] bytes = codec.encodeCommand(new Parcel("left", 3));
        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(GOLDEN);
        assertThat(codec.decodeCommand(bytes)).isEqualTo(new Parcel("left", 3));
    }

    @Test
    void aReplyMayUseAnotherSerializer() {
        assertThat(codec.decodeReply(codec.encodeReply("ümläut"))).isEqualTo("ümläut");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    010001                   | too short: 3 bytes
                    0200012cc900027031       | of version 2, while this one reads 1
                    0100012cc900037031       | its manifest is cut off
                    0100012cc8000270316c6533 | Cannot find serializer with id [77000]
                    0100012cc9000270326c6533 | no kind p2
                    0100012cc900027331       | no io.ringfence.api.AkkaCodecTest$Parcel, but a
                    0100012cc9000270316c6565 | For input string
                    """)
    void malformedOrUnknownBytesAreRejected(String hex, String why) {
        assertThatThrownBy(() -> codec.decodeCommand(HexFormat.of().parseHex(hex)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    @Test
    void aClassWithoutASerializerIsRejected() {
        AkkaCodec<Unbound, String> other = AkkaCodec.of(KIT.system(), Unbound.class, String.class);
        assertThatThrownBy(() -> other.encodeCommand(new Unbound()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Unbound");
    }

    @Test
    void codecsWithTheSameSystemAndClassesAreEqual() {
        assertThat(AkkaCodec.of(KIT.system(), Parcel.class, String.class))
                .isEqualTo(codec)
                .hasSameHashCodeAs(codec)
                .isNotEqualTo(AkkaCodec.of(KIT.system(), Stamp.class, String.class));
    }
}
