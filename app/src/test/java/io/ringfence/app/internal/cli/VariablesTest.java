package io.ringfence.app.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.internal.support.Console;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VariablesTest {
    @Test
    void quotesAreRemovedFromVariablesButNotFromAPassword() {
        Map<String, String> set =
                Map.of("RINGFENCE_DATA_DIR", "\"/var/lib/r\"\r", "RINGFENCE_JDBC_PASSWORD", "'p'");
        assertThat(Variables.cleaned(set, Console.ofSystem(), "node"))
                .containsEntry("RINGFENCE_DATA_DIR", "/var/lib/r")
                .containsEntry("RINGFENCE_JDBC_PASSWORD", "'p'");
    }
}
