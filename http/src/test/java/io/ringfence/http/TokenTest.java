package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.http.internal.server.CurrentTokens;
import io.ringfence.http.internal.token.Account;
import io.ringfence.http.internal.token.Right;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenTest {
    @Test
    void aTokenMatchesOnlyItsExactText() {
        Token token = Token.of("s3cret-._~+/==");
        assertThat(token.tokens().account("s3cret-._~+/==")).isPresent();
        assertThat(token.tokens().account("s3cret-._~+/=")).isEmpty();
        assertThat(token.tokens().account("S3cret-._~+/==")).isEmpty();
        assertThat(token.tokens().account("")).isEmpty();
        assertThat(token.header()).isEqualTo("Bearer s3cret-._~+/==");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "two words", "s3cret\n", "s3=cret", "gehéim"})
    void anInvalidTokenIsRejectedAndNotQuoted(String text) {
        assertThatThrownBy(() -> Token.of(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("a token is one word of")
                .hasMessageNotContaining("s3");
    }

    @Test
    void everyLineOfAFileIsAValidToken(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), " s3cret\r\n\nnext\n");
        Token token = Token.read(file);
        assertThat(token.tokens().account("s3cret")).isPresent();
        assertThat(token.tokens().account("next")).isPresent();
        assertThat(token.tokens().account("s3cretnext")).isEmpty();
        assertThat(token.header()).isEqualTo("Bearer s3cret");
    }

    @Test
    void aFileSavedOnWindowsIsReadOrReported(@TempDir Path directory) throws IOException {
        Path marked = Files.writeString(directory.resolve("marked"), "\uFEFFs3cret\r\n");
        assertThat(Token.read(marked).header()).isEqualTo("Bearer s3cret");
        Path wide = directory.resolve("wide");
        Files.writeString(wide, "\uFEFFs3cret\r\n", StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> Token.read(wide))
                .hasMessageEndingWith(wide + " is not UTF-8: save it as UTF-8");
    }

    @Test
    void aFileThatIsNotUtf8IsNamed(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("latin");
        Files.write(file, "s3cret\ngeh\u00e9im\n".getBytes(StandardCharsets.ISO_8859_1));
        assertThatThrownBy(() -> Token.read(file))
                .hasMessageContaining(file + " is not UTF-8")
                .hasMessageNotContaining("s3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "s3cret and more\n", "s3cret\ns3=cret\n"})
    void aFileWithoutATokenIsReported(String text, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), text);
        assertThatThrownBy(() -> Token.read(file))
                .hasMessageStartingWith("the token file " + file + " holds no token")
                .hasMessageNotContaining("s3");
        Path nowhere = directory.resolve("nowhere");
        assertThatThrownBy(() -> Token.read(nowhere))
                .hasMessage("there is no token file " + nowhere);
        assertThatThrownBy(() -> Token.read(directory)).hasMessageContaining("cannot be read");
    }

    @Test
    void aLineCanHaveANameAndRights(@TempDir Path directory) throws IOException {
        String text = "# teams\nroot\ns3cret name=shop write-keys@a,b=caf\u00e9%20x/ status\n";
        Token token = Token.read(Files.writeString(directory.resolve("token"), text));
        assertThat(token.tokens().account("root")).contains(Account.unrestricted("line 2"));
        Account shop = token.tokens().account("s3cret").orElseThrow();
        assertThat(shop.may(Right.READ_KEYS, "b", "caf\u00e9 x/1")).isTrue();
        assertThat(shop.may(Right.READ_KEYS, "c", "caf\u00e9 x/1")).isFalse();
        assertThat(shop.may(Right.STATUS, "c", "")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3cret name=a",
                "s3cret read-keys",
                "s3cret name=a s3cret",
                "s3cret name=a read-keys=",
                "s3cret name=a read-keys=100%",
                "s3cret name=a read-keys=\"a/\"",
                "s3cret name=a status=a/",
                "s3cret name=a all status",
                "root name=a status"
            })
    void anInvalidLineIsNamedAndNotQuoted(String line, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "root\n" + line);
        assertThatThrownBy(() -> Token.read(file))
                .hasMessageContaining("line 2: ")
                .hasMessageNotContaining("s3");
    }

    @Test
    void aHalfWrittenOrInvalidFileChangesNothing(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "root\n");
        CurrentTokens tokens = new CurrentTokens(Token.read(file).tokens());
        for (String text : List.of("root\ns3cret", "", "", "a name=a status", "a name=a status")) {
            Files.writeString(file, text);
            assertThat(tokens.reload()).as(text).isFalse();
        }
        Files.writeString(
                file, "#BEGIN-TOKENS\nroot name=root all\ns3cret name=a status\n#END-TOKENS\n");
        assertThat(List.of(tokens.reload(), tokens.reload(), tokens.reload()))
                .containsExactly(false, true, false);
        assertThat(tokens.get().account("s3cret").orElseThrow().unrestricted()).isFalse();
    }

    @Test
    void toStringHidesTheSecret() {
        assertThat(Token.of("s3cret")).hasToString("Token(...)");
        assertThat(HttpListening.at("h", 1).withToken(Token.of("s3cret")).toString())
                .doesNotContain("s3cret");
    }
}
