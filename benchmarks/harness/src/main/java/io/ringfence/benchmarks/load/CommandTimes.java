package io.ringfence.benchmarks.load;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures a new user's experience: the time from {@code ./ringfence demo} to the first
 * acknowledged write, the throughput of {@code ./ringfence bench write}, and the duration of {@code
 * ./ringfence get}.
 */
public final class CommandTimes {
    private static final int PORT_MIN = 20_000;
    private static final int PORT_MAX = 30_000;
    private static final int DEMO_NODES = 3;
    private static final long PAUSE_MILLIS = 20;
    private static final long FIRST_WRITE_SECONDS = 180;
    private static final int READ_MILLIS = 10_000;
    private static final int REST_SECONDS = 10;
    private static final int GETS = 11;
    private static final Pattern PER_SECOND = Pattern.compile("\"perSecond\":([0-9.]+)");
    private static final long STOP_SECONDS = 60;

    private final String launcher;
    private final Path directory;
    private final int port;

    private CommandTimes(Path clone, Path directory) throws IOException {
        this.launcher = clone.resolve("ringfence").toString();
        Directories.delete(directory);
        this.directory = Files.createDirectories(directory);
        this.port = freePorts();
    }

    /** Takes a clone of Ringfence whose jar is built, and a directory for the demo's data. */
    public static void main(String[] arguments) throws Exception {
        new CommandTimes(Path.of(arguments[0]), Path.of(arguments[1])).run();
        System.exit(0);
    }

    private void run() throws IOException, InterruptedException {
        // Otherwise the new database would wait for an earlier measurement's dirty pages.
        new ProcessBuilder("sync").inheritIO().start().waitFor();
        long begun = System.nanoTime();
        Process demo = start("demo.log", "demo", "--dir", "" + directory, "--http-port", "" + port);
        Thread ending = new Thread(() -> stop(demo), "stop-demo");
        Runtime.getRuntime().addShutdownHook(ending);
        awaitWrite(demo);
        double seconds = secondsSince(begun);
        Measurement.say("first write after %.1f s".formatted(seconds));
        Measurement.result("`./ringfence demo` until the first write, s", seconds);
        bench();
        double perSecond = bench();
        Measurement.say("second `./ringfence bench write`: %.0f a second".formatted(perSecond));
        Measurement.result("second `./ringfence bench write` in a new demo, a second", perSecond);
        Measurement.say("`./ringfence get`, after " + REST_SECONDS + " s of rest");
        TimeUnit.SECONDS.sleep(REST_SECONDS);
        Measurement.result("`./ringfence get`, s", medianGet());
    }

    /** Returns the writes per second. */
    private double bench() throws IOException, InterruptedException {
        Path output = log("bench.log").toPath();
        Files.deleteIfExists(output);
        int code = start("bench.log", "bench", "write", "--json", "--url", url()).waitFor();
        Matcher rate = PER_SECOND.matcher(Files.readString(output));
        if (code != 0 || !rate.find()) throw new IOException("bench failed; see " + output);
        return Double.parseDouble(rate.group(1));
    }

    private double medianGet() throws IOException, InterruptedException {
        List<Double> all = new ArrayList<>();
        for (int i = 0; i < GETS; i++) {
            long begun = System.nanoTime();
            int code = start("get.log", "get", "first", "--url", url()).waitFor();
            all.add(secondsSince(begun));
            if (code != 0) {
                throw new IOException("get ended with " + code + "; see " + log("get.log"));
            }
        }
        Collections.sort(all);
        return all.get(GETS / 2);
    }

    private Process start(String log, String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of(launcher));
        command.addAll(List.of(words));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log(log)))
                .start();
    }

    private File log(String name) {
        return directory.resolve(name).toFile();
    }

    private String url() {
        return "http://" + Site.HOST + ":" + port;
    }

    private void awaitWrite(Process demo) throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(FIRST_WRITE_SECONDS);
        while (!isWritten()) {
            if (!demo.isAlive() || System.nanoTime() > end) {
                throw new IOException("the demo takes no writes; see " + log("demo.log"));
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    private boolean isWritten() {
        try {
            URI key = URI.create(url() + "/v1/registry/first");
            HttpURLConnection connection = (HttpURLConnection) key.toURL().openConnection();
            connection.setRequestMethod("PUT");
            connection.setDoOutput(true);
            connection.setReadTimeout(READ_MILLIS);
            connection.getOutputStream().write('v');
            return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException e) {
            return false; // It does not listen yet.
        }
    }

    private static double secondsSince(long begun) {
        return (System.nanoTime() - begun) / 1e9;
    }

    private static void stop(Process demo) {
        demo.destroy();
        try {
            if (!demo.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                System.err.println("the demo does not stop; its process is " + demo.pid());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The first port of a free range that is large enough for the demo. */
    private static int freePorts() throws IOException {
        while (true) {
            int first = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX);
            boolean free = true;
            for (int i = 0; i < DEMO_NODES && free; i++) free = isFree(first + i);
            if (free) return first;
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket held = new ServerSocket(port, 1, InetAddress.getByName(Site.HOST))) {
            return held.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
