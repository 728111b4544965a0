package io.ringfence.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringfence.app.internal.cli.Execution;
import io.ringfence.app.internal.support.Console;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The command line, as its help tells it: {@code get --consistency=}, {@code get KEY}. */
public final class CommandNames {
    /** The names of a command. */
    private static final Pattern COMMAND =
            Pattern.compile("(?m)^  ([a-z][a-z-]*(?:, [a-z][a-z-]*)*)  ");

    /** The names of an option, and an equals sign if it takes a value; or a parameter. */
    private static final Pattern WORD =
            Pattern.compile("(?m)^ {2,6}((?:--?[a-z][a-z-]*(?:, )?)+=?|\\[?[A-Z]+\\b)");

    private CommandNames() {}

    public static List<String> offered() {
        return below(List.of()).sorted().toList();
    }

    private static Stream<String> below(List<String> command) {
        String help = help(command);
        int commands = help.indexOf("\nCommands:\n");
        String own = commands < 0 ? help : help.substring(0, commands);
        Stream<String> words = found(WORD, own).flatMap(CommandNames::names);
        Stream<String> named = words.map(word -> String.join(" ", with(command, word)));
        if (commands < 0) return named;
        Stream<String> others =
                found(COMMAND, help.substring(commands)).flatMap(all -> Stream.of(all.split(", ")));
        return Stream.concat(named, others.flatMap(each -> below(with(command, each))));
    }

    /** Those of {@code -h, --help=}: each of them with the equals sign. */
    private static Stream<String> names(String word) {
        String value = word.endsWith("=") ? "=" : "";
        return Stream.of(word.replaceAll("[=\\[]", "").split(", ")).map(name -> name + value);
    }

    private static Stream<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map((MatchResult each) -> each.group(1));
    }

    private static List<String> with(List<String> command, String word) {
        List<String> longer = new ArrayList<>(command);
        longer.add(word);
        return longer;
    }

    private static String help(List<String> command) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, UTF_8);
        String[] words = with(command, "--help").toArray(String[]::new);
        int exit = Execution.run(new Console(out, out), Map.of(), words);
        if (exit != 0) throw new AssertionError(String.join(" ", words) + ": " + said);
        return said.toString(UTF_8);
    }
}
