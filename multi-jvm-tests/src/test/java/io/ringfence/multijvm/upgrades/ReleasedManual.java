package io.ringfence.multijvm.upgrades;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The names in the code of a release's user pages and examples. */
final class ReleasedManual {
    private static final Pattern PAGE =
            Pattern.compile("README\\.md|docs/(concepts|use/.*|operate/.*)\\.md");
    private static final Pattern EXAMPLE = Pattern.compile("examples/.*\\.java");

    /** The source of a type in a package whose types a page may mean by their simple names. */
    private static final Pattern SOURCE =
            Pattern.compile(
                    "[a-z-]+/src/main/java/(io/ringfence/"
                            + "(?!app/|(?:protocol|persistence)/\\w+/|(?:.*/)?internal/)"
                            + "[\\w/]+)\\.java");

    private static final String CODE =
            "(?ms)^```(?:java|kotlin)\n(.*?)^```$|^```.*?^```$|`([^`]+)`";
    private static final String STRINGS_AND_COMMENTS =
            "(?s)\"\"\".*?\"\"\"|\"(?:\\\\.|[^\"\n])*+\"|//[^\n]*|/\\*.*?\\*/";

    private static final String OTHER_TYPE =
            "\\b(?:(?:class|record|interface|enum) |import"
                    + " (?!io\\.ringfence|static)[\\w.]+\\.)(\\w+)";

    /** The code of a page or example, without the types that it declares or imports elsewhere. */
    private record Code(String text, Set<String> words) {
        static Code of(String text) {
            Set<String> declared = found(OTHER_TYPE, text).collect(Collectors.toSet());
            return new Code(
                    text,
                    found("(\\w+)", text)
                            .filter(word -> !declared.contains(word))
                            .collect(Collectors.toSet()));
        }
    }

    private final List<Code> code = new ArrayList<>();
    private final Map<String, Path> sources = new TreeMap<>();

    ReleasedManual(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                String name = root.relativize(file).toString();
                var source = SOURCE.matcher(name);
                if (source.matches()) sources.put(source.group(1).replace('/', '.'), file);
                if (PAGE.matcher(name).matches()) code.add(Code.of(codeOf(text(file))));
                if (EXAMPLE.matcher(name).matches()) {
                    code.add(Code.of(text(file).replaceAll(STRINGS_AND_COMMENTS, "")));
                }
            }
        }
    }

    private static String codeOf(String page) {
        return Pattern.compile(CODE)
                .matcher(page)
                .results()
                .map(ReleasedManual::blockOrSpan)
                .collect(Collectors.joining("\n"));
    }

    private static String blockOrSpan(MatchResult code) {
        if (code.group(1) != null) return code.group(1).replaceAll(STRINGS_AND_COMMENTS, "");
        return code.group(2) == null ? "" : code.group(2);
    }

    /** The qualified names of the top-level types whose simple names are shown. */
    List<String> types() {
        return sources.keySet().stream()
                .filter(type -> shows(type.substring(type.lastIndexOf('.') + 1)))
                .toList();
    }

    /** Whether one page or example has all these names. */
    boolean shows(String... names) {
        return code.stream().anyMatch(each -> each.words().containsAll(List.of(names)));
    }

    /** Whether a page or example that names the type calls the method, or names it on its own. */
    boolean showsMethod(String type, String method) {
        String notOfAnotherType = "(?:\\b%s\\.|(?<!\\b[A-Z]\\w{0,40}\\.))".formatted(type);
        Pattern use =
                Pattern.compile(
                        "(?m)%s\\b%s\\(|%3$s::%2$s\\b|^(?:%3$s\\.)?%2$s$"
                                .formatted(notOfAnotherType, method, type));
        return code.stream()
                .anyMatch(
                        each ->
                                each.words().containsAll(List.of(type, method))
                                        && use.matcher(each.text()).find());
    }

    boolean contains(String regex) {
        Pattern pattern = Pattern.compile(regex);
        return code.stream().anyMatch(each -> pattern.matcher(each.text()).find());
    }

    /** The names of the methods that the Javadoc of a top-level type hides. */
    Set<String> hidden(String type) {
        return found(
                        "(?s)@hidden.*?\\*/(?:\\s*@\\w+(?:\\([^)]*\\))?)*[^({;]*?(\\w+)\\s*[({;]",
                        text(sources.get(type)))
                .collect(Collectors.toSet());
    }

    private static Stream<String> found(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
