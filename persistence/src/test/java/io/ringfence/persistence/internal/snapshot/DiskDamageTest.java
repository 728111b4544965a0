package io.ringfence.persistence.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskDamageTest {
    @ParameterizedTest
    @CsvSource({"XX001, true", "XX002, true", "XX000, false", "57P01, false", "08006, false"})
    void theSqlStateIdentifiesDamage(String state, boolean damaged) {
        SQLException answer = new SQLException("as it says", state);
        assertThat(DiskDamage.causes(answer)).isEqualTo(damaged);
        assertThat(DiskDamage.causes(new CompletionException(answer))).isEqualTo(damaged);
    }

    @Test
    void aPoolTimeoutIsNotDamage() {
        SQLException away = new SQLTransientConnectionException("no connection", "XX001");
        assertThat(DiskDamage.causes(away)).isFalse();
        assertThat(DiskDamage.causes(new SQLException("an answer without a state"))).isFalse();
        assertThat(DiskDamage.causes(new IllegalStateException("no answer"))).isFalse();
    }
}
