package io.ringfence.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ringfence.CapturedLog;
import io.ringfence.http.internal.server.CurrentTokens;
import io.ringfence.http.internal.token.Account;
import io.ringfence.http.internal.token.Right;
import io.ringfence.http.internal.token.TokenDamage;
import io.ringfence.http.internal.token.TokenFile;
import io.ringfence.http.internal.token.TokenLine;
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

    /** The example of the released manual. */
    private static final String EXAMPLE =
            "# A token without rights, or with \"all\", is an admin token, and may do everything."
                    + " At least one is required.\n"
                    + """
                    ADMIN-TOKEN   name=admin all
                    SHOP-TOKEN    name=shop write-keys=shop/ read-keys=config/ \
                    write-leases=shop- timestamps
                    MONITOR-TOKEN name=monitor status operate@orders,stock
                    """;

    /** Each cut that cannot be recognized without markers or an earlier file is possible here. */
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

    /** The example, also with its placeholders as tokens, and the forms that the text describes. */
    static Stream<String> severalTokens() {
        return Stream.of(
                EXAMPLE,
                withSecrets(EXAMPLE),
                withSecrets(EXAMPLE.replace("   name=admin all", "")),
                withSecrets(EXAMPLE.replace("write-keys=", "write-keys@orders=")));
    }

    static Stream<String> wholeFiles() {
        return Stream.concat(
                severalTokens(),
                Stream.of(ADMIN + "\n", ADMIN + "\n" + SHOP + "\n", withSecrets(HARD)));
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
    @MethodSource("wholeFiles")
    void noDamageGivesMoreOnARunningNode(String whole) {
        assertThat(gaining(whole, Optional.of(whole))).isEmpty();
    }

    @ParameterizedTest
    @Tag("ci")
    @MethodSource("wholeFiles")
    void noDamageOfAFileWithMarkersGivesMoreAtAStart(String whole) {
        // The manual says to keep no token's line in a comment.
        String named =
                whole.replaceAll("(?m)^(\\w+)$", "$1 name=admin all")
                        .replace("# " + MONITOR, MONITOR);
        assertThat(gaining("#BEGIN-TOKENS\n" + named + "#END-TOKENS\n", Optional.empty()))
                .isEmpty();
    }

    @Test
    void noDamageOfTheManualsFileGivesMoreAtAStart() throws IOException {
        List<String> manual =
                Files.readAllLines(Path.of("../docs/operate/security.md")).stream()
                        .map(String::strip)
                        .toList();
        List<String> lines =
                manual.subList(manual.indexOf("#BEGIN-TOKENS"), manual.indexOf("#END-TOKENS") + 1);
        assertThat(gaining(withSecrets(String.join("\n", lines)), Optional.empty())).isEmpty();
    }

    /** Such a cut leaves a file with one token alone, which is the start of the admin token. */
    @ParameterizedTest
    @MethodSource("severalTokens")
    void atAStartTheOnlyGainIsSixteenOrMoreCharactersOfTheAdminToken(String whole) {
        for (String text : gaining(whole, Optional.empty())) {
            assertThat(accepted(text, Optional.empty()))
                    .singleElement()
                    .satisfies(t -> assertThat(ADMIN).startsWith(t.secret()))
                    .satisfies(t -> assertThat(t.secret()).hasSizeGreaterThanOrEqualTo(16));
        }
    }

    /** ADR 0022 lists these kinds. */
    @Test
    void atAStartOnlyDamageThatEqualsAWholeFileGivesMore() {
        String whole = withSecrets(HARD);
        List<String> expected = new ArrayList<>(cuts(whole).subList(4, SHOP.length() + 2));
        for (String end : List.of("=shop/", " status", " timestamps")) {
            expected.add(whole.substring(0, whole.indexOf(end) + end.length()));
        }
        expected.add(whole.replace("for shop", "for\nshop"));
        expected.add(whole.replace("# " + MONITOR, "#\n" + MONITOR));
        assertThat(
                        gaining(whole, Optional.empty()).stream()
                                .map(t -> t.replace("\r", ""))
                                .distinct())
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void aCutFileWithNewTokensGivesNoMoreThanTheLinesOfTheSameNames() {
        String whole = withSecrets(HARD);
        assertThat(gaining(whole, Optional.of(whole.replace("5ec2", "0000"))))
                .allMatch(t -> t.endsWith("\n"));
    }

    @ParameterizedTest
    @MethodSource("wholeFiles")
    void aWholeFileIsReadHoweverItWasSaved(String whole) throws IOException {
        Token expected = read(whole);
        List<String> forms =
                new ArrayList<>(List.of(whole + "\n\n", whole + "# the end", whole + " "));
        forms.addAll(List.of(whole.replace("\n", " \n"), whole.replace(" ", "\t")));
        // The last line of several tokens without names is also a named line that was cut.
        if (!whole.endsWith(SHOP + "\n")) forms.add(whole.strip());
        for (String form : forms) {
            for (String saved : List.of(form, "\uFEFF" + form.replace("\n", "\r\n"))) {
                Token token = read(saved);
                assertThat(token.hasSameLines(expected)).as(saved).isTrue();
                assertThat(expected.readAgain().hasSameLines(token)).as(saved).isTrue();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    s3cret | n3w-s3cret
                    s3cret; | s3cret;next;
                    s3cret;next; | next
                    root;a name=a status; | root;a name=a status;b name=b read-keys=b/
                    root;a name=a operate@x,y | root;a name=a operate@x
                    root;a name=a read-keys=a/; | root;a name=a read-keys;
                    root;a name=a status; | root;a name=a all
                    root;# a name=a status; | root;a name=a status;
                    """)
    void anOrdinaryChangeApplies(String earlier, String next) throws IOException {
        CurrentTokens tokens = new CurrentTokens(read(earlier.replace(';', '\n')));
        Token expected = read(next.replace(';', '\n'));
        assertThat(List.of(tokens.reload(), tokens.reload())).containsExactly(false, true);
        assertThat(tokens.get().hasSameLines(expected)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop write-keys", "write-keys=sh", "SHOP-TOKEN", "\nSH", "operate"})
    void aCutFileIsRefusedWithItsLineAndANodeKeepsItsTokens(String end) throws IOException {
        Token whole = read(EXAMPLE);
        CurrentTokens tokens = new CurrentTokens(whole);
        String cut = EXAMPLE.substring(0, EXAMPLE.indexOf(end) + end.length());
        assertThatThrownBy(() -> read(cut))
                .hasMessageContaining("looks damaged: line " + cut.lines().count() + ": ");
        assertThat(List.of(tokens.reload(), tokens.reload())).containsOnly(false);
        assertThat(tokens.get()).isSameAs(whole);
    }

    @Test
    void aRunningNodeRefusesACutThatAStartOnlyWarnsOf() throws IOException {
        CapturedLog log = new CapturedLog(CurrentTokens.class.getName(), Level.WARN);
        try (log) {
            String cut = "root\nold name=a read-keys=a/\nnew name=a read-keys=a/";
            CurrentTokens running = new CurrentTokens(read(cut + "b/\n"));
            Token atAStart = read(cut);
            assertThat(List.of(running.reload(), running.reload())).containsOnly(false);
            assertThat(new CurrentTokens(atAStart).get()).isSameAs(atAStart);
        }
        assertThat(log.lines())
                .filteredOn(line -> line.contains(directory.toString()))
                .satisfiesExactly(
                        line -> assertThat(line).contains("still using the earlier", "line 3: "),
                        line -> assertThat(line).contains("line 3 of", "has no line break"));
    }

    @Test
    void aRunningNodeRefusesAWrappedCommentBetweenMarkers() {
        String whole = "#BEGIN-TOKENS\n" + withSecrets(HARD) + "#END-TOKENS\n";
        assertThat(gaining(whole, Optional.of(whole))).isEmpty();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"null", "NULL", "nil", "None", "undefined", "<no value>"})
    void aFailedLookupIsNoToken(String result) {
        assertThatThrownBy(() -> Token.of(result)).isInstanceOf(IllegalArgumentException.class);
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
        assertThatThrownBy(() -> read(text.replace(';', '\n')))
                .hasMessageContainingAll("line " + line + ": ", "-TOKENS");
    }

    private Token read(String text) throws IOException {
        return Token.read(Files.write(directory.resolve("token"), text.getBytes(UTF_8)));
    }
}
