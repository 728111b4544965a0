package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import akka.actor.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.JsonMapping;
import io.ringfence.api.RingfenceClient;
import io.ringfence.entity.Entity;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.testkit.MachineCheck;
import io.ringfence.testkit.MachineRun;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import scala.Option;

class JacksonTest {
    public record AsJson(Instant at, Optional<String> note, Option<String> ofScala) {}

    public record AsCbor(Instant at, Optional<String> note, Option<String> ofScala) {}

    public record Note(String text) {}

    public static final class Notes implements Entity<Note, Note, Note, Note> {
        public String name() {
            return "note";
        }

        public String key(Note command) {
            return "one";
        }

        public Note empty() {
            return new Note("");
        }

        public Decision<Note, Note> decide(Note state, Context context, Note command) {
            return Decision.persist(command, command);
        }

        public Note apply(Note state, Note event) {
            return event;
        }
    }

    private static ActorSystem system(String settings) {
        return ActorSystem.create(
                "shop", ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()));
    }

    @Test
    void besideTheSerializersBothWork() {
        Note note = new Note("tea");
        assertEquals(note, MachineRun.entities(new Notes()).submit(Notes.class, note));

        ActorSystem system =
                system(
                        """
                        akka.actor.serialization-bindings {
                          "shop.JacksonTest$AsJson" = jackson-json
                          "shop.JacksonTest$AsCbor" = jackson-cbor
                        }
                        """);
        try {
            Serialization serialization = SerializationExtension.get(system);
            for (Object value :
                    List.of(
                            new AsJson(Instant.EPOCH, Optional.of("a"), Option.apply("b")),
                            new AsCbor(Instant.EPOCH, Optional.of("a"), Option.apply("b")))) {
                byte[] bytes = serialization.serialize(value).get();
                assertEquals(value, serialization.deserialize(bytes, value.getClass()).get());
            }
        } finally {
            system.terminate();
        }
    }

    @Test
    void olderOnesAreRefusedAtEachEntry() {
        ActorSystem system = system("");
        try {
            RingfenceClient client = RingfenceClient.get(Adapter.toTyped(system));
            for (Executable entry :
                    List.<Executable>of(
                            () -> Group.of("shop", new Notes()),
                            () -> Group.of("orders", AtomicCounter.machine()),
                            () -> client.entities("shop", new Notes()),
                            () -> JsonCodec.of(Note.class, Note.class),
                            () -> JsonCodec.snapshots(Note.class),
                            () -> JsonMapping.with().events(Note.class),
                            () -> MachineRun.entities(new Notes()),
                            () -> MachineCheck.ofEntities(Notes::new),
                            () ->
                                    MachineCheck.of(AtomicCounter::machine)
                                            .commands(any -> new CounterCommand.Add(1))
                                            .run())) {
                String message = assertThrows(IllegalStateException.class, entry).getMessage();
                assertTrue(message.contains("Jackson 2.16 or later"), message);
            }
        } finally {
            system.terminate();
        }
    }
}
