package io.ringfence.http;

import static io.ringfence.http.PromQuery.ALERTS;
import static io.ringfence.http.PromQuery.matches;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The alert rules for operators. {@link MetricsHttpTest} checks the metrics that they query. */
class AlertRulesTest {
    private static final Path CASES = ALERTS.resolveSibling("alerts-test.yaml");

    /** Needs {@code promtool} on the PATH. */
    @Test
    @Tag("ci")
    void prometheusFiresThemAsTheirCasesSay() throws Exception {
        Process promtool =
                new ProcessBuilder("promtool", "test", "rules", CASES.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(promtool.getInputStream().readAllBytes(), UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
    }

    @Test
    void eachAlertHasAQuietAndAFiringCase() throws IOException {
        String cases = Files.readString(CASES);
        assertThat(alerts()).isNotEmpty().hasSameSizeAs(PromQuery.ofAlerts());
        for (String alert : alerts()) {
            assertThat(cases)
                    .contains("alertname: " + alert + ", exp_alerts: []")
                    .containsPattern("alertname=\"" + alert + "\".*\\s+exp_samples:\\s+- ");
        }
    }

    @Test
    void eachAlertHasASummaryAndASectionOfTheManual() throws IOException {
        List<MatchResult> links =
                matches("(?s)summary: \\S.*?manual: (\\S+)#(\\S+)", Files.readString(ALERTS))
                        .toList();
        assertThat(links).hasSameSizeAs(alerts());
        for (MatchResult link : links) {
            String page = Files.readString(Path.of("..", link.group(1)));
            assertThat(matches("(?m)^#+ (.*)", page).map(AlertRulesTest::anchor))
                    .contains(link.group(2));
        }
    }

    private static String anchor(MatchResult heading) {
        return heading.group(1).toLowerCase(Locale.ROOT).replace(' ', '-');
    }

    private static List<String> alerts() throws IOException {
        return matches("- alert: (\\w+)", Files.readString(ALERTS)).map(a -> a.group(1)).toList();
    }
}
