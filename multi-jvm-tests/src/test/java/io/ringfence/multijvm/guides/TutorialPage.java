package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A page in {@code docs}. Each of its code blocks can be taken once. */
final class TutorialPage {
    private static final String CHANGE = "diff";
    private static final Pattern FILE = Pattern.compile("`([\\w/.-]+)`:$");
    private static final Set<String> NO_FILE = Set.of("", "sh", CHANGE);

    /**
     * @param before the last line of text before the block
     * @param language empty for terminal sessions
     */
    private record Block(String before, String language, String text) {}

    private final List<Block> blocks = new ArrayList<>();

    private TutorialPage() {}

    /**
     * @param name the file name
     * @param replaced substitutions, such as for the ports on the page
     */
    static TutorialPage read(String name, Map<String, String> replaced) {
        return read(Path.of("../docs/use", name), replaced);
    }

    static TutorialPage read(Path file, Map<String, String> replaced) {
        TutorialPage page = new TutorialPage();
        try {
            String text = Files.readString(file);
            for (Map.Entry<String, String> each : replaced.entrySet()) {
                text = text.replace(each.getKey(), each.getValue());
            }
            page.parse(text.lines().toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return page;
    }

    private void parse(List<String> lines) {
        String before = "";
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (!line.startsWith("```")) {
                if (!line.isBlank()) before = line;
                continue;
            }
            int end = i + 1;
            while (!lines.get(end).equals("```")) end++;
            String text = String.join("\n", lines.subList(i + 1, end)) + "\n";
            String language = line.substring(3);
            for (String each : language.equals("sh") ? text.lines().toList() : List.of(text)) {
                blocks.add(new Block(before, language, each));
            }
            i = end;
        }
    }

    /** File contents, by their paths in the project. */
    Map<String, String> takeFiles() {
        Map<String, String> files = new TreeMap<>();
        for (Block block : List.copyOf(blocks)) {
            Matcher file = FILE.matcher(block.before);
            if (NO_FILE.contains(block.language) || !file.find()) continue;
            files.put(file.group(1), block.text);
            blocks.remove(block);
        }
        return files;
    }

    /** The next diffs, by file path. */
    Map<String, String> takeChanges() {
        Map<String, String> changes = new TreeMap<>();
        while (!blocks.isEmpty() && blocks.get(0).language.equals(CHANGE)) {
            Matcher file = FILE.matcher(blocks.get(0).before);
            assertThat(file.find()).as("a file is named before %s", blocks.get(0)).isTrue();
            changes.put(file.group(1), take(CHANGE));
        }
        return changes;
    }

    /** The next shell command. */
    String takeCommand() {
        return take("sh").strip();
    }

    /** The lines of the next terminal session. */
    List<String> takeDialogue() {
        return take("").lines().toList();
    }

    private String take(String language) {
        if (blocks.isEmpty() || !blocks.get(0).language.equals(language)) {
            throw new AssertionError(
                    "the page has another order than its test; next on it is " + blocks);
        }
        return blocks.remove(0).text;
    }

    /** Whether every block was taken. */
    boolean isDone() {
        return blocks.isEmpty();
    }
}
