package io.ringfence.multijvm.harness.load;

import com.fasterxml.jackson.databind.node.NullNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.ServiceJvm;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.Result;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A gateway through the actor API of a service JVM without a replica. Requests are timed on this
 * JVM's clock, which widens each interval by a few milliseconds. Thread-safe.
 */
public final class ServiceGateway implements Gateway, AutoCloseable {
    private static final String NAME = "registry-service";
    private static final String MAIN = "io.ringfence.sample.RegistryService";
    private static final Duration END = Duration.ofMinutes(1);

    /** The service waits 2 s for an outcome. */
    private static final Duration SILENT = Duration.ofSeconds(8);

    private static final Duration LOOK = Duration.ofMillis(2);

    private final NodeProcess process;
    private final AtomicInteger ids = new AtomicInteger();
    private final Map<String, CompletableFuture<Answer<Result>>> asked = new ConcurrentHashMap<>();
    private final Thread reader = new Thread(this::read, "reads what the service says");

    private ServiceGateway(NodeProcess process) {
        this.process = process;
    }

    /**
     * @param jvm options of the service's JVM
     */
    public static ServiceGateway open(TestCluster cluster, String... jvm) {
        ServiceGateway gateway = new ServiceGateway(ServiceJvm.launch(cluster, MAIN, NAME, jvm));
        gateway.reader.setDaemon(true);
        gateway.reader.start();
        return gateway;
    }

    @Override
    public Answer<Result> send(String key, Call call) {
        // The file may start with the responses of an earlier service.
        String id = process.pid() + "-" + ids.incrementAndGet();
        CompletableFuture<Answer<Result>> answer = new CompletableFuture<>();
        asked.put(id, answer);
        process.tell(id + " " + words(key, call));
        answer.completeOnTimeout(
                new Answer.Unknown<>("the service is silent"),
                SILENT.toMillis(),
                TimeUnit.MILLISECONDS);
        return answer.join();
    }

    private static String words(String key, Call call) {
        if (call instanceof Call.Get) return "get " + key;
        if (call instanceof Call.Delete c) return "delete " + key + " " + c.guard().version();
        if (call instanceof Call.Put c) {
            return "put " + key + " " + c.guard().version() + " " + c.value();
        }
        throw new IllegalArgumentException("not of a register: " + call);
    }

    private void read() {
        try (BufferedReader lines = Files.newBufferedReader(process.outputFile())) {
            StringBuilder line = new StringBuilder();
            while (process.isAlive()) {
                int next = lines.read();
                if (next < 0) {
                    LockSupport.parkNanos(LOOK.toNanos());
                } else if (next != '\n') {
                    line.append((char) next);
                } else {
                    onLine(line.toString());
                    line.setLength(0);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ignores the service's log lines. */
    private void onLine(String line) {
        String[] words = line.split(" ", 3);
        if (!words[0].equals("answer")) return;
        CompletableFuture<Answer<Result>> answer = asked.remove(words[1]);
        if (answer != null) answer.complete(answer(words[2]));
    }

    private static Answer<Result> answer(String words) {
        String[] said = words.split(" ", 3);
        return switch (said[0]) {
            case "rejected" ->
                    new Answer.Rejected<>(Answer.UNREACHED, words, NullNode.getInstance());
            case "unknown" -> new Answer.Unknown<>(words);
            case "missing" -> new Answer.Done<>(new Result.Missing());
            default -> new Answer.Done<>(versioned(said, Long.parseLong(said[1])));
        };
    }

    private static Result versioned(String[] said, long version) {
        return switch (said[0]) {
            case "stored" -> new Result.Stored(version);
            case "deleted" -> new Result.Deleted(version);
            case "refused" -> new Result.Refused(version);
            case "found" -> new Result.Found(said[2], version);
            default -> throw new AssertionError("no answer: " + String.join(" ", said));
        };
    }

    /** Closes the service's input, which stops it. */
    @Override
    public void close() {
        process.endInput(END);
    }
}
