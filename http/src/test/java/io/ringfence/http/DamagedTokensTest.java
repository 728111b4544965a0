package io.ringfence.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.http.internal.server.CurrentTokens;
import io.ringfence.http.internal.token.Account;
import io.ringfence.http.internal.token.Right;
import io.ringfence.http.internal.token.TokenDamage;
import io.ringfence.http.internal.token.TokenFile;
import io.ringfence.http.internal.token.TokenLine;
import io.ringfence.http.internal.token.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Token files that are cut at each byte and wrapped at each blank. */
class DamagedTokensTest {
    private static final String ADMIN = "5ec2e7a1c09b44d3a6f81b7e20d95c3f7a64e1b8d0c2f935";
    private static final String SHOP = "5ec2e7b83d1f60a7c5e94b2d8f07a316c9e5d4b0f2a87c61";
    private static final String MONITOR = "5ec2e7c6f4a290d8b17e53c0a9d2f648e3b7150c8d4a6f92";

    /** An example without its markers. */
    private static final String EXAMPLE =
            "# A token without rights, or with \"all\", is an admin token, and may do everything."
                    + " At least one is required.\n"
                    + """
                    ADMIN-TOKEN   name=admin all
                    SHOP-TOKEN    name=shop write-keys=shop/ read-keys=config/ \
                    write-leases=shop- timestamps
                    MONITOR-TOKEN name=monitor status operate@orders,stock
                    """;

    /** Without markers, several cuts of this file would be valid, and grant more. */
    private static final String HARD =
            """
            SHOP-TOKEN name=shop write-keys@orders,stock=shop/eu/ status@orders timestamps@stock
            # for shop-frontend-production
            # MONITOR-TOKEN name=monitor operate
            ADMIN-TOKEN name=admin all
            """;

    private static final List<String> GROUPS = List.of("registry", "orders", "stock");
    private static final List<String> KEYS =
            List.of("", "s!", "shop/!", "shop/eu/!", "config/!", "shop-!");

    /** A refusal names its line, and no token. */
    private static final Pattern REFUSAL =
            Pattern.compile(
                    "(?!.*(5ec2|SHOP|ADMIN|MONITOR))line \\d+: .*|write one token on each line");

    @TempDir Path directory;

    private static String withSecrets(String text) {
        return text.replace("ADMIN-TOKEN", ADMIN)
                .replace("SHOP-TOKEN", SHOP)
                .replace("MONITOR-TOKEN", MONITOR);
    }

    private static String marked(String lines) {
        return "#BEGIN-TOKENS\n" + lines + "#END-TOKENS\n";
    }

    static Stream<String> wholeFiles() {
        String hard = withSecrets(HARD).replace("# " + MONITOR, MONITOR);
        return Stream.of(marked(withSecrets(EXAMPLE)), marked(hard));
    }

    private static List<String> cuts(String whole) {
        return IntStream.range(0, whole.length()).mapToObj(at -> whole.substring(0, at)).toList();
    }

    private static List<String> wraps(String whole) {
        return IntStream.range(0, whole.length())
                .filter(at -> whole.charAt(at) == ' ')
                .mapToObj(at -> whole.substring(0, at) + "\n" + whole.substring(at + 1))
                .toList();
    }

    private static List<String> damaged(String whole) {
        String windows = whole.replace("\n", "\r\n");
        return Stream.of(cuts(whole), wraps(whole), cuts(windows), wraps(windows))
                .flatMap(List::stream)
                .toList();
    }

    /** The tokens that are accepted; none if the text is refused. */
    private static List<TokenLine> accepted(String text, Optional<TokenFile> earlier) {
        try {
            TokenFile file = TokenFile.parse(text);
            TokenDamage.check(file);
            earlier.ifPresent(before -> TokenDamage.checkChange(before, file));
            return file.tokens();
        } catch (IllegalArgumentException e) {
            if (!REFUSAL.matcher(e.getMessage()).matches()) throw e;
            return List.of();
        }
    }

    /** The damaged forms in which a token is new, or may do more than in the whole file. */
    private static List<String> gaining(String whole, Optional<String> earlier) {
        List<TokenLine> before = accepted(whole, Optional.empty());
        assertThat(before).isNotEmpty();
        Optional<TokenFile> running = earlier.map(TokenFile::parse);
        return damaged(whole).stream()
                .distinct()
                .filter(text -> accepted(text, running).stream().anyMatch(t -> gains(t, before)))
                .toList();
    }

    private static boolean gains(TokenLine token, List<TokenLine> before) {
        if (before.contains(token)) return false;
        return before.stream()
                .filter(old -> old.secret().equals(token.secret()))
                .noneMatch(old -> allowed(old.account()).containsAll(allowed(token.account())));
    }

    private static List<String> allowed(Account account) {
        List<String> allowed = new ArrayList<>();
        for (Right right : Right.values()) {
            for (String group : GROUPS) {
                KEYS.stream()
                        .filter(key -> account.may(right, group, key))
                        .forEach(key -> allowed.add(right + group + key));
            }
        }
        return allowed;
    }

    @ParameterizedTest
    @Tag("ci")
    @MethodSource("wholeFiles")
    void noDamageOfAFileWithMarkersGivesMoreAtAStart(String whole) {
        assertThat(gaining(whole, Optional.empty())).isEmpty();
    }

    @Test
    void noDamageOfTheManualsFileGivesMoreAtAStart() throws IOException {
        List<String> manual =
                Files.readAllLines(Path.of("../docs/server/http.md")).stream()
                        .map(String::strip)
                        .toList();
        List<String> lines =
                manual.subList(manual.indexOf("#BEGIN-TOKENS"), manual.indexOf("#END-TOKENS") + 1);
        assertThat(gaining(withSecrets(String.join("\n", lines)), Optional.empty())).isEmpty();
    }

    @Test
    void aCutOfPlainTokensLeavesAtLeastSixteenCharacters() {
        assertThat(gaining(ADMIN + "\n" + SHOP + "\n", Optional.empty()))
                .flatMap(text -> accepted(text, Optional.empty()))
                .isNotEmpty()
                .allMatch(token -> token.secret().length() >= 16);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"root\na name=a write-keys=shop/\n", "root\n# the\nadmin-of-the-shop\n"})
    void aNodeRefusesRightsAndCommentsWithoutMarkers(String text) {
        assertThatThrownBy(() -> new CurrentTokens(read(text)))
                .hasMessageContainingAll("line 2: ", "#BEGIN-TOKENS", "#END-TOKENS");
    }

    @Test
    void aClientNeedsNoMarkers() throws IOException {
        assertThat(read("s3cret name=shop write-keys=shop/").word()).isEqualTo("s3cret");
    }

    @ParameterizedTest
    @MethodSource("wholeFiles")
    void aWholeFileIsReadHoweverItWasSaved(String whole) throws IOException {
        Tokens expected = read(whole);
        List<String> forms =
                List.of(
                        whole + "\n\n",
                        whole + "# the end",
                        whole.strip(),
                        whole.replace("\n", " \n"),
                        whole.replace(" ", "\t"));
        for (String form : forms) {
            for (String saved : List.of(form, "\uFEFF" + form.replace("\n", "\r\n"))) {
                Tokens token = read(saved);
                assertThat(token.hasSameLines(expected)).as(saved).isTrue();
                token.requireWhole(expected);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    s3cret; | s3cret;next;
                    s3cret;next; | next;
                    s3cret; | [r name=r all;a name=a status;]
                    [r name=r all;a name=a operate@x,y;] | [r name=r all;a name=a operate@x;]
                    [r name=r all;a name=a read-keys=a/;] | [r name=r all;a name=a read-keys;]
                    [r name=r all;# a name=a status;] | [r name=r all;a name=a status;]
                    """)
    void anOrdinaryChangeApplies(String earlier, String next) throws IOException {
        CurrentTokens tokens = new CurrentTokens(read(lines(earlier)));
        Tokens expected = read(lines(next));
        assertThat(List.of(tokens.reload(), tokens.reload())).containsExactly(false, true);
        assertThat(tokens.get().hasSameLines(expected)).isTrue();
    }

    /** Brackets stand for the markers, and a semicolon for a line break. */
    private static String lines(String text) {
        return text.replace("[", "#BEGIN-TOKENS;").replace("]", "#END-TOKENS;").replace(';', '\n');
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop write-keys", "write-keys=sh", "SHOP-TOKEN", "\nSH", "operate"})
    void aCutFileIsRefusedWithItsLineAndANodeKeepsItsTokens(String end) throws IOException {
        String text = marked(EXAMPLE);
        Tokens whole = read(text);
        CurrentTokens tokens = new CurrentTokens(whole);
        String cut = text.substring(0, text.indexOf(end) + end.length());
        assertThatThrownBy(() -> new CurrentTokens(read(cut)))
                .hasMessageContaining("may be damaged: line " + cut.lines().count() + ": ");
        assertThat(List.of(tokens.reload(), tokens.reload())).containsOnly(false);
        assertThat(tokens.get()).isSameAs(whole);
    }

    @Test
    void aRunningNodeRefusesAWrappedCommentBetweenMarkers() {
        String whole = marked(withSecrets(HARD));
        assertThat(gaining(whole, Optional.of(whole))).isEmpty();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"null", "NULL", "nil", "None", "undefined", "<no value>"})
    void aFailedLookupIsNoToken(String result) {
        assertThatThrownBy(() -> Tokens.of(result)).isInstanceOf(IllegalArgumentException.class);
        for (String form : List.of("%s", "%s\n", "%s name=a all\n", "%s name=a status\nroot\n")) {
            assertThatThrownBy(() -> read(form.formatted(result))).hasMessageContaining("line 1: ");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    2 | #BEGIN-TOKENS;a name=a all;
                    2 | a name=a all;#END-TOKENS;
                    1 | a name=a all;#BEGIN-TOKENS;#END-TOKENS;
                    4 | #BEGIN-TOKENS;a name=a all;#END-TOKENS;b name=b all;
                    2 | #BEGIN-TOKENS;s3cret;#END-TOKENS;
                    """)
    void markersEncloseAllTokensAndEachHasAName(int line, String text) {
        assertThatThrownBy(() -> new CurrentTokens(read(lines(text))))
                .hasMessageContainingAll("line " + line + ": ", "-TOKENS");
    }

    private Tokens read(String text) throws IOException {
        return Tokens.read(Files.write(directory.resolve("token"), text.getBytes(UTF_8)));
    }
}
