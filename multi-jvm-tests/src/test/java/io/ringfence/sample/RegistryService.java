package io.ringfence.sample;

import akka.actor.typed.ActorSystem;
import io.ringfence.api.GroupClient;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.machines.Registry;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryReply;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * Sends each line of input to the registry through the actor API, and prints the responses as they
 * arrive. A line is {@code ID get KEY}, {@code ID delete KEY CONDITION} or {@code ID put KEY
 * CONDITION VALUE}, where the condition is a version, 0 for absent and -1 for none. Exits at the
 * end of its input.
 */
public final class RegistryService {
    private static final Duration WITHIN = Duration.ofSeconds(2);

    private final GroupClient<RegistryCommand, RegistryReply> registry;
    private final PrintStream out;

    private RegistryService(ActorSystem<?> system, PrintStream out) {
        this.registry = RingfenceClient.get(system).group("registry", Registry.codec());
        this.out = out;
    }

    /**
     * @param arguments the service's port, then the seed nodes, {@code HOST:PORT} each
     */
    public static void main(String[] arguments) throws IOException {
        ActorSystem<Void> system = SampleService.join(List.of(arguments));
        RegistryService service = new RegistryService(system, System.out);
        BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) service.ask(line);
        system.terminate();
    }

    private void ask(String line) {
        String[] words = line.split(" ");
        if (words[1].equals("get")) {
            registry.query(new RegistryCommand.Get(words[2]), WITHIN)
                    .thenAccept(outcome -> tell(words[0], outcome));
        } else {
            registry.submit(write(words), WITHIN).thenAccept(outcome -> tell(words[0], outcome));
        }
    }

    private static RegistryCommand write(String[] words) {
        Condition condition = condition(Long.parseLong(words[3]));
        return words[1].equals("delete")
                ? new RegistryCommand.Delete(words[2], condition)
                : new RegistryCommand.Put(words[2], Payload.utf8(words[4]), condition);
    }

    private static Condition condition(long version) {
        if (version < 0) return new Condition.None();
        return version == 0
                ? new Condition.IfAbsent()
                : new Condition.IfVersion(new Index(version));
    }

    private void tell(String id, Outcome<RegistryReply> outcome) {
        out.println("answer " + id + " " + words(outcome));
    }

    private static String words(Outcome<RegistryReply> outcome) {
        if (outcome instanceof Outcome.Done<RegistryReply> done) return words(done.result());
        if (outcome instanceof Outcome.Rejected<RegistryReply> r) {
            return "rejected " + r.rejection();
        }
        return "unknown " + ((Outcome.Unknown<RegistryReply>) outcome).reason();
    }

    private static String words(RegistryReply reply) {
        if (reply instanceof RegistryReply.Stored r) return "stored " + r.version();
        if (reply instanceof RegistryReply.Deleted r) return "deleted " + r.version();
        if (reply instanceof RegistryReply.NotFound) return "missing";
        if (reply instanceof RegistryReply.ConditionFailed r) {
            return "refused " + r.current().map(Index::value).orElse(0L);
        }
        if (reply instanceof RegistryReply.Value r) {
            String value = new String(r.bytes().toByteArray(), StandardCharsets.UTF_8);
            return "found " + r.version() + " " + value;
        }
        throw new AssertionError("no answer to what was asked: " + reply);
    }
}
