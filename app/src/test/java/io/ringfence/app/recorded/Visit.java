package io.ringfence.app.recorded;

import static io.ringfence.app.recorded.Nodes.TIMEOUT;
import static io.ringfence.app.recorded.Nodes.await;
import static io.ringfence.app.recorded.Nodes.join;

import io.ringfence.ReplicaHost;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Opens recorded data, reads everything, writes, restarts, and reads again. The build that wrote
 * the data makes the first visit, and every later build must report the same lines.
 */
final class Visit {
    /**
     * The command with this number is in the uncommitted tail of r1, which a leader may discard.
     */
    static final int TAIL = 1;

    private final Path root;
    private final List<String> groups;
    private final BiConsumer<Nodes, List<Sample>> check;
    private final List<String> report = new ArrayList<>();

    /**
     * @param groups for each sample its name, a space, and its {@link Sample#notes}
     * @param check runs after the first reads, and at the end
     */
    Visit(Path root, List<String> groups, BiConsumer<Nodes, List<Sample>> check) {
        this.root = root;
        this.groups = groups;
        this.check = check;
    }

    static List<Sample> samples(List<String> groups) {
        List<Sample> samples = new ArrayList<>();
        for (Sample sample : Sample.all()) {
            String prefix = sample.group().name() + " ";
            for (String line : groups) {
                if (!line.startsWith(prefix)) continue;
                sample.resume(line.substring(prefix.length()));
                samples.add(sample);
            }
        }
        return samples;
    }

    List<String> run() throws InterruptedException {
        List<Sample> samples = samples(groups);
        try (Nodes nodes =
                new Nodes(root, samples, Sample.SOON.minus(Duration.ofMinutes(20)), "")) {
            nodes.start();
            ReplicaHost<?, ?> host = nodes.host("r3");
            for (Sample sample : samples) {
                add(sample, "remembers", sample.resend(host));
                write(host, sample, TAIL);
                add(sample, "has", read(nodes, sample));
            }
            check.accept(nodes, samples);
            for (Sample sample : samples) {
                add(sample, "delivers", sample.deliver(host));
                write(host, sample, TAIL + 1);
                sample.awaitAgreement(host, 3, sample.snapshot(host));
                add(sample, "has after a write", read(nodes, sample));
            }
        }
        samples = samples(groups);
        try (Nodes nodes = new Nodes(root, samples, Sample.SOON.plus(Duration.ofMinutes(10)), "")) {
            nodes.start();
            ReplicaHost<?, ?> host = nodes.host("r1");
            for (Sample sample : samples) {
                add(sample, "remembers after a restart", sample.resend(host));
                add(sample, "has timers", List.of(String.valueOf(sample.awaitTimers(host))));
                add(sample, "has after a restart", read(nodes, sample));
                sample.awaitAgreement(host, 3);
            }
            check.accept(nodes, samples);
        }
        return report;
    }

    private static void write(ReplicaHost<?, ?> host, Sample sample, int number) {
        Outcome<?> outcome = join(sample.submit(host, number, TIMEOUT));
        Nodes.result(outcome);
        sample.awaitMessages(host, number);
    }

    /** Returns once every replica has the leader's values. */
    private static List<String> read(Nodes nodes, Sample sample) {
        List<String> values = sample.read(nodes.host("r1"), Consistency.LINEARIZABLE);
        sample.awaitAgreement(nodes.host("r1"), 3);
        for (String id : Nodes.IDS) {
            await(
                    values + " on " + id,
                    () -> sample.read(nodes.host(id), Consistency.LOCAL),
                    values::equals);
        }
        return values;
    }

    private void add(Sample sample, String verb, List<String> values) {
        for (String value : values) report.add(sample.group().name() + " " + verb + ": " + value);
    }
}
