package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.Driver;

class DatabaseTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    jdbc:postgresql://h/d?password=Zq7%x            | write % as %25
                    jdbc:postgresql://h/d?sslpassword=x%Zq7         | write % as %25
                    jdbc:postgresql://h:5432?password=Zq7           | it names no database
                    jdbc:postgresql://h?password=Zq7/x              | it names no database
                    jdbc:postgresql://h/d/?password=Zq7             | has a slash
                    jdbc:postgresql://h:99999/d?password=Zq7        | a host or a port is invalid
                    jdbc:postgresql://h:x/d?password=Zq7            | a host or a port is invalid
                    jdbc:postgresql://app:Zq7@h/d                   | not before the host
                    jdbc:postgresql://app:Zq7/x@h/d                 | not before the host
                    jdbc:postgresql://app:77/Zq7@h/d                | not before the host
                    jdbc:postgresql://app:Zq7?x@h/d                 | not before the host
                    jdbc:postgresql://h/d;user=app;Password=Zq7     | contains a password
                    jdbc:postgresql://h/d&password=Zq7              | contains a password
                    jdbc:postgresql://h/d?user=app;password=Zq7     | contains a password
                    jdbc:postgresql://h/d?ssl=true?password=Zq7     | contains a password
                    postgres://app:Zq7/x@h/d                        | does not start with
                    jdbc:mysql://app:Zq7@h/d?password=Zq7           | does not start with
                    host=h password=Zq7                             | does not start with
                    """)
    void anInvalidUrlIsRejectedWithoutItsPassword(String url, String reason) {
        assertThatThrownBy(() -> new Database(url, "u", "p"))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(reason, "jdbc:postgresql://host:5432/name")
                .hasMessageNotContaining("Zq7")
                .hasNoCause();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:postgresql:d",
                "jdbc:postgresql://",
                "jdbc:postgresql://h/",
                "jdbc:postgresql:///d?socketFactory=a.B&cloudSqlInstance=p:r:i",
                "jdbc:postgresql://my_host/my%20database",
                "jdbc:postgresql://[::1]:5432,b.example:5433,c/d?targetServerType=primary",
                "jdbc:postgresql://h/d?user=app@server&password=Zq7/x@y?password=%25&ssl"
            })
    void urlsThatTheDriverAcceptsAreAccepted(String url) {
        assertThat(Driver.parseURL(url, null)).isNotNull();
        assertThat(new Database(url, "u", "Zq7").toString())
                .startsWith("u at jdbc:postgresql:")
                .doesNotContain("Zq7", "?");
    }
}
