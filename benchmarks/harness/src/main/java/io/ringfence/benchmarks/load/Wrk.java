package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The load generator {@code wrk}, which costs so little that it shows what a server can do. */
final class Wrk {
    private static final String SCRIPT =
            """
            local value = string.rep("v", %s)
            request = function()
              return wrk.format("PUT", wrk.path .. "k" .. math.random(0, %s), nil, value)
            end
            """;

    private static final Pattern RATE = Pattern.compile("Requests/sec: +([0-9.]+)");

    private final URI keys;
    private final Path script;

    Wrk(URI keys, Task task) throws IOException {
        this.keys = keys;
        this.script = task.directory().resolve("writes.lua");
        Files.writeString(script, SCRIPT.formatted(task.valueBytes().get(0), task.keys() - 1));
    }

    double writesPerSecond(int outstanding, int seconds) throws IOException, InterruptedException {
        Process process = start("-c" + outstanding, "-d" + seconds);
        String report = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return rate(report);
    }

    private Process start(String connections, String duration) throws IOException {
        try {
            return new ProcessBuilder(
                            "wrk", "-t1", connections, duration, "-s" + script, keys.toString())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new IOException("cannot start wrk: install it, for example by apt install", e);
        }
    }

    /** Rejects a report with error responses, because wrk counts them as requests. */
    static double rate(String report) throws IOException {
        Matcher rate = RATE.matcher(report);
        if (!rate.find() || report.contains("Non-2xx") || report.contains("Socket errors")) {
            throw new IOException("not all writes of wrk were done: " + report);
        }
        return Double.parseDouble(rate.group(1));
    }
}
