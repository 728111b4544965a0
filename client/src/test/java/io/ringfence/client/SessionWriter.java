package io.ringfence.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * An application that uses only this client and its dependencies. It reads lines of {@code KEY
 * VALUE}, puts them in one session, and prints each outcome: {@code KEY done EPOCH INDEX}, {@code
 * KEY rejected WHY} or {@code KEY unknown WHY}. It exits at the end of its input.
 */
public final class SessionWriter {
    private static final Duration WITHIN = Duration.ofSeconds(30);
    private static final int THREADS = 8;

    private SessionWriter() {}

    /** The arguments are node addresses. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        ClientSettings settings = ClientSettings.of(arguments).withTimeout(WITHIN);
        ExecutorService writers = Executors.newFixedThreadPool(THREADS);
        try (RegistryClient client = RegistryClient.connect(settings);
                Session session = client.session()) {
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ", 2);
                writers.execute(() -> tell(System.out, words[0], session.put(words[0], words[1])));
            }
            writers.shutdown();
            writers.awaitTermination(WITHIN.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static void tell(PrintStream out, String key, Outcome<EntryId> outcome) {
        if (outcome instanceof Outcome.Done<EntryId> done) {
            out.println(key + " done " + done.result().epoch() + " " + done.result().index());
        } else if (outcome instanceof Outcome.Rejected<EntryId> rejected) {
            out.println(key + " rejected " + rejected.rejection());
        } else if (outcome instanceof Outcome.Unknown<EntryId> unknown) {
            out.println(key + " unknown " + unknown.reason());
        }
    }
}
