package io.ringfence.app.internal.registry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.registry.Load.Tally;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.client.HttpRequest;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
        name = "bench",
        description = "Puts load on a running group, and measures it.",
        synopsisSubcommandLabel = "COMMAND")
public final class BenchCommands {
    @Command(
            name = "write",
            description = {
                "Writes values, with a fixed number of requests outstanding.",
                "The keys are under bench/, and are deleted afterwards. Latencies count successful"
                        + " writes."
            })
    public static final class Write extends Measuring {
        @Override
        public Integer call() throws InterruptedException {
            return measure("PUTS", 0);
        }
    }

    @Command(
            name = "read",
            description = {
                "Reads values, with a fixed number of requests outstanding.",
                "First writes a value to each of its keys under bench/, which it deletes"
                        + " afterwards. Latencies count successful reads."
            })
    public static final class Read extends Measuring {
        @Mixin private GetCommand.Consistency consistency;

        @Override
        public Integer call() throws InterruptedException {
            return measure("GETS", 100);
        }

        @Override
        HttpRequest get(String key) {
            return super.get(key).query(consistency.query());
        }
    }

    @Command(
            name = "mixed",
            description = {
                "Reads and writes values, with a fixed number of requests outstanding.",
                "First writes a value to each of its keys under bench/, which it deletes"
                        + " afterwards. Latencies count successful requests."
            })
    public static final class Mixed extends Measuring {
        @Option(
                names = "--reads",
                paramLabel = "P",
                description = "Reads in percent of all requests (default: ${DEFAULT-VALUE}).")
        private int reads;

        @Override
        public Integer call() throws InterruptedException {
            check("--reads", reads, 1, 99);
            return measure("GETS AND PUTS", reads);
        }
    }

    /** Runs a load, with progress each second and a report at the end. */
    private abstract static class Measuring extends ClientCommand {
        private static final Table.Column NUMBER = Table.number("");

        @Spec private CommandSpec spec;

        @Option(
                names = "--outstanding",
                paramLabel = "N",
                description = "Number of requests in flight (default: ${DEFAULT-VALUE}).")
        private int outstanding;

        @Option(
                names = "--seconds",
                paramLabel = "S",
                description = "How long (default: ${DEFAULT-VALUE}).")
        private int seconds;

        @Option(
                names = "--value-bytes",
                paramLabel = "B",
                description = "The size of each value (default: ${DEFAULT-VALUE}).")
        private int valueBytes;

        @Option(
                names = "--keys",
                paramLabel = "N",
                description = "How many keys (default: ${DEFAULT-VALUE}).")
        private int keys;

        HttpRequest get(String key) {
            return client().key(key);
        }

        final int measure(String title, int readPercent) throws InterruptedException {
            check("--outstanding", outstanding, 1, 10_000);
            check("--seconds", seconds, 1, 86_400);
            check("--value-bytes", valueBytes, 0, 1 << 20);
            check("--keys", keys, 1, 100_000_000);
            sendForJson(client().request("/v1/status"));
            Load load =
                    new Load(
                            client(),
                            new Load.Parameters(outstanding, valueBytes, keys, readPercent),
                            this::get);
            Runtime.getRuntime().addShutdownHook(new Thread(load::interrupt, "bench-stop"));
            try {
                run(load, readPercent > 0);
            } finally {
                clean(load);
            }
            boolean mixed = readPercent > 0 && readPercent < 100;
            Tally reads = load.readTotal();
            Tally writes = load.writeTotal();
            Tally total = reads.plus(writes);
            if (options.json) console.out().println(Json.text(json(mixed, total, reads, writes)));
            else report(title, mixed, total, reads, writes);
            if (total.done() > 0) return Exit.OK;
            return total.unknown() > 0 ? Exit.UNKNOWN : Exit.REJECTED;
        }

        private void clean(Load load) {
            try {
                load.clean();
            } catch (CommandFailure e) {
                String left = "ringfence: its keys are left, below %s: %s";
                console.err().println(left.formatted(load.prefix(), e.getMessage()));
            }
        }

        private void run(Load load, boolean reads) throws InterruptedException {
            if (reads) load.fill(console.progress("keys written, to be read", keys)::at);
            load.start();
            for (int second = 1; second <= seconds && load.run(Duration.ofSeconds(1)); second++) {
                console.err().println(second(second, load.interval()));
            }
            load.stop();
        }

        final void check(String option, int value, int min, int max) {
            if (value >= min && value <= max) return;
            throw new ParameterException(
                    spec.commandLine(),
                    option + " must be from " + min + " to " + max + ", but was " + value);
        }

        private static String second(int second, Tally t) {
            return "%4d s  %,8d ops/s   p50 %s  p99 %s  max %s   rejected %,d  unknown %,d"
                    .formatted(
                            second,
                            t.done(),
                            t.at(50),
                            t.at(99),
                            t.at(100),
                            t.rejected(),
                            t.unknown());
        }

        private void report(String title, boolean mixed, Tally total, Tally reads, Tally writes) {
            Table table = new Table(Table.text(title + " OF " + valueBytes + " BYTES"), NUMBER);
            table.row("outstanding", outstanding);
            table.row("keys", "%,d".formatted(keys));
            table.row("done", "%,d".formatted(total.done()));
            table.row("rejected", "%,d".formatted(total.rejected()));
            table.row("unknown", "%,d".formatted(total.unknown()));
            table.row("per second", "%,d".formatted(total.done() / seconds));
            if (mixed) {
                latencies(table, "get latency", reads);
                latencies(table, "put latency", writes);
            } else {
                latencies(table, "latency", total);
            }
            table.lines().forEach(console.out()::println);
        }

        private static void latencies(Table table, String name, Tally t) {
            table.row(name + " p50", t.at(50));
            table.row(name + " p90", t.at(90));
            table.row(name + " p99", t.at(99));
            table.row(name + " max", t.at(100));
        }

        private ObjectNode json(boolean mixed, Tally total, Tally reads, Tally writes) {
            ObjectNode json = Json.object();
            json.put("outstanding", outstanding)
                    .put("seconds", seconds)
                    .put("valueBytes", valueBytes);
            json.put("keys", keys);
            tally(json, total);
            if (mixed) {
                tally(json.putObject("gets"), reads);
                tally(json.putObject("puts"), writes);
            }
            return json;
        }

        private void tally(ObjectNode json, Tally t) {
            json.put("done", t.done()).put("rejected", t.rejected()).put("unknown", t.unknown());
            json.put("perSecond", t.done() / seconds);
            json.putObject("latencyMicros")
                    .put("p50", t.micros(50))
                    .put("p90", t.micros(90))
                    .put("p99", t.micros(99))
                    .put("max", t.micros(100));
        }
    }
}
