package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.HttpGroup.Answer;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code /metrics} exports the metrics that the manual, the alerts and the dashboard name. */
class MetricsHttpTest {
    private static final Path DOCS = Path.of("../docs");
    private static final Pattern NAME = Pattern.compile("`(ringfence_[a-z_]+)`");
    private static final Pattern FAMILY = Pattern.compile("(?m)^# TYPE ([a-z_]+) ");
    private static final Pattern RATED = Pattern.compile("(?:rate|increase)\\((\\w+)");

    /** Exported only after a failover, which does not happen here. MeasuresTest covers it. */
    private static final String AFTER_A_FAILOVER = "ringfence_failover_phase_seconds";

    /** Exported only after a garbage collection, which may not have happened yet. */
    private static final String AFTER_A_COLLECTION = "jvm_gc_pause_seconds";

    private static HttpGroup group;
    private static String text;

    @BeforeAll
    static void start() {
        group = HttpGroup.serving();
        assertThat(group.put("/v1/registry/k", "v").status()).isEqualTo(200);
        assertThat(group.get("/v1/registry/k").status()).isEqualTo(200);
        assertThat(group.get("/v1/registry/another").status()).isEqualTo(404);
        assertThat(group.get("/nowhere").status()).isEqualTo(404);
        // No other replica could lead.
        HttpRequest.Builder stepDown = group.request("/v1/leader/step-down");
        assertThat(group.send(stepDown.POST(BodyPublishers.noBody())).status()).isEqualTo(409);
        text = group.get("/metrics").text();
    }

    @AfterAll
    static void stop() {
        group.close();
    }

    @Test
    void theFormatIsPrometheusText() {
        Answer answer = group.get("/metrics");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.header("Content-Type"))
                .isEqualToIgnoringCase("text/plain; version=0.0.4; charset=utf-8");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "ringfence_serving{group='registry',replica='r1',state='serving'} 1.0",
                "ringfence_serving{group='registry',replica='r1',state='not-serving'} 0.0",
                "ringfence_role{group='registry',replica='r1',role='leader'} 1.0",
                "ringfence_epoch{group='registry',replica='r1'} 1.0",
                "ringfence_term{group='registry',replica='r1'} 1.0",
                "ringfence_last_index{group='registry',replica='r1'} 3.0",
                "ringfence_commit_index{group='registry',replica='r1'} 3.0",
                "ringfence_applied_index{group='registry',replica='r1'} 3.0",
                "ringfence_lag_entries{group='registry',peer='r1',replica='r1'} 0.0",
                "ringfence_commit_latency_seconds_count{group='registry',replica='r1'} 1",
                "ringfence_read_latency_seconds_count{group='registry',replica='r1'} 2",
                "ringfence_batch_entries_sum{group='registry',replica='r1'} 3.0",
                "ringfence_requests_pending{group='registry',replica='r1'} 0.0",
                "ringfence_rejected_total{group='registry',reason='failed',replica='r1'} 1.0",
                "ringfence_heap_level{replica='r1'} 0.0",
                "ringfence_failover_bound_seconds{leader='silent'} 10.3"
            },
            quoteCharacter = '`')
    void aNodeReportsTheWorkItDid(String series, String value) {
        assertThat(text).contains(series.replace('\'', '"') + " " + value);
    }

    @Test
    void everyMetricHasADescription() {
        assertThat(text.lines().filter(line -> line.startsWith("# HELP ringfence_")))
                .hasSizeGreaterThan(30)
                .allMatch(line -> line.endsWith("."));
    }

    @Test
    void requestsAreCountedByRouteAndStatus() {
        assertThat(text)
                .contains(
                        counted("PUT", "/v1/registry/{name}", 200) + " 1",
                        counted("POST", "/v1/leader/step-down", 409) + " 1",
                        counted("GET", "/v1/registry/{name}", 404) + " 1",
                        counted("GET", "other", 404) + " 1");
    }

    private static String counted(String method, String route, int status) {
        return String.format(
                "ringfence_http_requests_seconds_count"
                        + "{method=\"%s\",route=\"%s\",status=\"%d\"}",
                method, route, status);
    }

    @Test
    void exportedAndDocumentedMetricsMatch() throws IOException {
        Set<String> documented = named(NAME, chapter());
        Set<String> exported = named(FAMILY, text);
        exported.removeIf(name -> !name.startsWith("ringfence_") || name.endsWith("_max"));
        exported.add(AFTER_A_FAILOVER);
        assertThat(exported).hasSizeGreaterThan(30).isEqualTo(documented);
    }

    private static String chapter() throws IOException {
        String all = Files.readString(DOCS.resolve("operate/monitoring.md"));
        return all.substring(
                all.indexOf("\n## Metrics\n"), all.indexOf("\n### Timers and outboxes\n"));
    }

    @Test
    void theDashboardQueriesOnlyExportedMetricsAndLabels() throws IOException {
        String later =
                "%s{group=\"g\",phase=\"p\",replica=\"r\"} 0\n%s_sum 0\n"
                        .formatted(AFTER_A_FAILOVER, AFTER_A_COLLECTION);
        assertThat(PromQuery.ofDashboard())
                .hasSizeGreaterThan(30)
                .allSatisfy(query -> query.assertIsAnsweredBy(text + later));
    }

    /** OwnMachineHttpTest, PartitionsHttpTest and EntityInspectorTest check the other alerts. */
    @Test
    void theAlertsQueryOnlyExportedMetricsAndLabels() throws IOException {
        assertThat(PromQuery.ofAlerts())
                .filteredOn(
                        query ->
                                !query.expression()
                                        .matches("(?s).*_(timer|outbox|partitions|table)_.*"))
                .hasSizeGreaterThan(10)
                .allSatisfy(query -> query.assertIsAnsweredBy(text));
    }

    /** A gauge may fall, which {@code rate} would mistake for a counter reset. */
    @Test
    void onlyCountersHaveRates() throws IOException {
        String queries =
                Files.readString(DOCS.resolveSibling("deploy/grafana.json"))
                        + Files.readString(PromQuery.ALERTS);
        assertThat(named(RATED, queries))
                .hasSizeGreaterThan(10)
                .noneMatch(name -> text.contains("# TYPE " + name + " gauge"));
    }

    private static Set<String> named(Pattern pattern, String in) {
        return pattern.matcher(in)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
