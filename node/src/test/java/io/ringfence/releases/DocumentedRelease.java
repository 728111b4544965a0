package io.ringfence.releases;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Group;
import io.ringfence.api.EventSourced;
import io.ringfence.api.StateMachine;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * One release of an application whose state machine is taken from pages in {@code docs}.
 *
 * @param name the name of the class
 */
record DocumentedRelease(String name, String source) {
    private static final Path DOCS = Path.of("../docs/state-machines");
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    /** Keeps the jars of the class path open, because reading them is most of the work. */
    private static final StandardJavaFileManager FILES =
            COMPILER.getStandardFileManager(null, null, null);

    /** The blocks of that language below a heading, in order. */
    static List<String> blocks(String page, String heading, String language) throws IOException {
        String text = Files.readString(DOCS.resolve(page));
        int begin = text.indexOf("\n## " + heading + "\n");
        assertThat(begin).as("%s has a heading '%s'", page, heading).isNotNegative();
        int end = text.indexOf("\n## ", begin + 1);
        String section = text.substring(begin, end < 0 ? text.length() : end);
        Pattern block = Pattern.compile("(?s)```" + language + "\n(.*?)```");
        return block.matcher(section).results().map((MatchResult each) -> each.group(1)).toList();
    }

    /**
     * The next release.
     *
     * @param changes lines in diff format; an empty line separates two hunks
     */
    DocumentedRelease changed(String changes) {
        String text = source;
        for (String hunk : changes.split("\n\n")) {
            String before = lines(hunk, "+");
            assertThat(text.split(Pattern.quote(before), -1)).as(before).hasSize(2);
            text = text.replace(before, lines(hunk, "-"));
        }
        return new DocumentedRelease(name, text);
    }

    private static String lines(String hunk, String butFor) {
        return hunk.lines()
                .filter(line -> !line.startsWith(butFor))
                .map(line -> line.substring(1) + "\n")
                .collect(joining());
    }

    /**
     * Compiles it, and returns the class of its state machine.
     *
     * @param directory for the classes of this release only
     */
    Class<?> compile(Path directory) throws IOException {
        Path file = directory.resolve(name.substring(name.lastIndexOf('.') + 1) + ".java");
        Files.createDirectories(directory);
        Files.writeString(file, source);
        List<String> options =
                List.of(
                        "-proc:none",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        directory.toString());
        StringWriter said = new StringWriter();
        boolean done =
                COMPILER.getTask(said, FILES, null, options, null, FILES.getJavaFileObjects(file))
                        .call();
        assertThat(done).as("%s\n%s", said, source).isTrue();
        // Stays open, because the running state machine loads more classes.
        URLClassLoader loader = new URLClassLoader(new URL[] {directory.toUri().toURL()});
        try {
            return loader.loadClass(name);
        } catch (ClassNotFoundException e) {
            throw new LinkageError(name, e);
        }
    }

    /** A group with a new state machine of that class. */
    static Group<Object, Object, Object> group(String name, Class<?> machine) {
        try {
            return groupOf(name, machine.getConstructor().newInstance());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(machine.getName(), e);
        }
    }

    @SuppressWarnings("unchecked") // it takes what its own codec decodes
    private static Group<Object, Object, Object> groupOf(String name, Object machine) {
        return machine instanceof EventSourced<?, ?, ?, ?> events
                ? Group.of(name, (EventSourced<Object, Object, Object, Object>) events)
                : Group.of(name, (StateMachine<Object, Object, Object>) machine);
    }
}
