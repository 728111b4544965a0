package io.ringfence.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderCheckTest {
    /** A token's rights may be limited to a prefix, and writing includes reading. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    registry/a/b%20c?lease=l | '' | registry?limit=1&prefix=a/b%20c
                    leases/a%2Fb | {} | leases?limit=1&prefix=a%2Fb
                    leases/a/check | {} | leases?limit=1&prefix=a
                    transactions | {"then":[{"put":"a&b"}]} | registry?limit=1&prefix=a%26b
                    transactions | {"if":[{"key":"a"}]} | registry?limit=1&prefix=a
                    transactions | {"then":[ | registry?limit=1&prefix=
                    leader/transfer | {"to":"r2"} | members?probe=true
                    members | {"add":["r4"]} | members
                    """)
    void theCheckReadsWhatTheWriterMayRead(String path, String body, String check) {
        HttpRequest write =
                HttpRequest.get("/v1/" + path)
                        .as("POST")
                        .body(body.getBytes(StandardCharsets.UTF_8));
        assertThat(LeaderCheck.before(write).path()).isEqualTo("/v1/" + check);
    }
}
