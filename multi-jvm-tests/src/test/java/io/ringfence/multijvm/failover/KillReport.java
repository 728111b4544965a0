package io.ringfence.multijvm.failover;

import io.ringfence.multijvm.harness.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A human-readable summary of several leader kills. */
final class KillReport {
    private static final int BUCKET_MILLIS = 50;
    private static final int MILLIS_PER_MARK = 5;

    private final List<Kill> kills;

    KillReport(List<Kill> kills) {
        this.kills = List.copyOf(kills);
    }

    void print(String what) {
        Report.line(
                "%s, %d kills: from the signal to the next write %s",
                what, kills.size(), summary(Kill::outage));
        Report.line("%s, nothing acknowledged for %s", what, summary(Kill::gap));
        Report.line(
                "%s, what was under way had its outcome after %s", what, summary(Kill::outcomes));
        printOutages();
        phases().forEach((phase, each) -> Report.line("  %s", phaseLine(phase, each)));
    }

    /** The given percentile of the outages. */
    Duration outage(int percent) {
        return percentile(sorted(Kill::outage), percent);
    }

    /** The median and the upper percentiles of one measure. */
    String summary(Function<Kill, Duration> of) {
        List<Duration> sorted = sorted(of);
        return "median %d ms, p90 %d ms, p99 %d ms, longest %d ms"
                .formatted(
                        percentile(sorted, 50).toMillis(),
                        percentile(sorted, 90).toMillis(),
                        percentile(sorted, 99).toMillis(),
                        percentile(sorted, 100).toMillis());
    }

    private List<Duration> sorted(Function<Kill, Duration> of) {
        return kills.stream().map(of).sorted().toList();
    }

    private static <T> T percentile(List<T> sorted, int percent) {
        int rank = (int) Math.ceil(sorted.size() * percent / 100.0);
        return sorted.get(Math.max(rank, 1) - 1);
    }

    private void printOutages() {
        List<Long> buckets =
                sorted(Kill::outage).stream().map(d -> d.toMillis() / BUCKET_MILLIS).toList();
        for (long bucket : buckets.stream().distinct().toList()) {
            int count = (int) buckets.stream().filter(b -> b == bucket).count();
            long from = bucket * BUCKET_MILLIS;
            String bar = "#".repeat(count);
            Report.line("  %5d to %5d ms  %3d %s", from, from + BUCKET_MILLIS, count, bar);
        }
    }

    private Map<String, List<Long>> phases() {
        Map<String, List<Long>> phases = new LinkedHashMap<>();
        for (Kill kill : kills) {
            kill.phases()
                    .forEach(
                            (phase, millis) ->
                                    phases.computeIfAbsent(phase, p -> new ArrayList<>())
                                            .add(millis));
        }
        return phases;
    }

    private static String phaseLine(String phase, List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        long median = percentile(sorted, 50);
        String bar = "#".repeat((int) Math.max(0, median / MILLIS_PER_MARK));
        return "%-12s median %4d ms, p90 %4d ms, longest %4d ms  %s"
                .formatted(phase, median, percentile(sorted, 90), percentile(sorted, 100), bar);
    }
}
