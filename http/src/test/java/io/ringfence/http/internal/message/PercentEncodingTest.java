package io.ringfence.http.internal.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Routes;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PercentEncodingTest {
    private static final Routes ROUTES =
            new Routes("g")
                    .on("GET", "/v1/registry/" + Routes.REST, Access.OPEN, (request, name) -> null);

    private static String keyIn(String target) {
        Request request = new Request("GET", target, name -> List.of(), (limit, within) -> null);
        return PercentEncoding.decode("key", ROUTES.at(request.path()).orElseThrow().name());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /v1/registry/k                        | k
                    /v1/registry/a/b//c/                  | a/b//c/
                    /v1/registry/a%2Fb?timeout=1s         | a/b
                    /v1/registry/a%3Fb%25                 | a?b%
                    /v1/registry/a+b%20c                  | a+b c
                    /v1/registry/%C3%A9                   | é
                    /v1/registry/%EF%BF%BD                | \ufffd
                    /v1/registry/%2E%2E                   | ..
                    http://host:1/v1/registry/k           | k
                    http://host/v1/registry/k?x=http://y/ | k
                    """)
    void theKeyIsTheRestOfTheRegistryPath(String target, String key) {
        assertThat(keyIn(target)).isEqualTo(key);
    }

    @ParameterizedTest
    @CsvSource({
        "%FF,not UTF-8",
        "%C3,not UTF-8",
        "%,two hex digits",
        "a%2,two hex digits",
        "%zz,two hex digits"
    })
    void aKeyThatIsNotPercentEncodedUtf8IsRejected(String key, String sentence) {
        assertThatThrownBy(() -> keyIn("/v1/registry/" + key))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining(sentence);
    }
}
