package io.ringfence.testkit;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.testkit.ChangeTable.Place;
import io.ringfence.testkit.ChangeTable.Row;
import io.ringfence.testkit.ChangeTable.Type;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Writes releases of a {@link TableShop}, each in a package of its own, and compiles them at once.
 */
final class TableReleases implements AutoCloseable {
    private static final String SOURCE =
            """
            package %s;
            import com.fasterxml.jackson.annotation.JsonProperty;
            import io.ringfence.api.Partitioned;
            import io.ringfence.testkit.TableShop;
            import io.ringfence.testkit.TableShop.*;
            import java.util.Set;
            %s
            public class Shop extends TableShop<COMMAND, EVENT, REPLY, MESSAGE, STATE, Flags> {
                %s
                protected boolean needsFlag(String row) { return Set.of(%s).contains(row); }
                public Set<String> retired() { return Set.of(%s); }
                public static class Keyed extends Shop implements Partitioned<
                        State<STATE>, Command<COMMAND, MESSAGE>,
                        Event<EVENT, Flags>, Reply<REPLY>> {
                    public String key(Command<COMMAND, MESSAGE> command) { return "all"; }
                }
            }
            """;

    private final Path directory;
    private final List<Path> files = new ArrayList<>();
    private final URLClassLoader loader;

    TableReleases(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.loader = new URLClassLoader(new URL[] {directory.toUri().toURL()});
    }

    /** Adds a release with the types of those rows, of which it has changed some. */
    void add(String name, List<Row> rows, List<Row> changed, String... retired) throws IOException {
        Function<Row, Type> type =
                row -> changed.contains(row) ? row.change().after : row.change().before;
        StringBuilder types = new StringBuilder();
        StringBuilder methods = new StringBuilder();
        rows.forEach(row -> types.append(type.apply(row).source.replace("$", row.name())));
        for (Place place : Place.values()) {
            List<Row> here = rows.stream().filter(row -> row.place() == place).toList();
            String word =
                    place.name().charAt(0) + place.name().substring(1).toLowerCase(Locale.ROOT);
            types.append(holder(place.name(), here, Row::name));
            methods.append(
                    method(
                            place.name(),
                            "in" + word,
                            here,
                            row -> type.apply(row).value.replace("$", row.name())));
        }
        List<Row> flags = changed.stream().filter(Row::hasFlag).toList();
        types.append(holder("Flags", flags, row -> "Boolean"));
        methods.append(method("Flags", "flags", flags, row -> "true"));
        String flagged = quoted(rows.stream().filter(Row::hasFlag).map(Row::name).toList());
        Path file = Files.createDirectory(directory.resolve(name)).resolve("Shop.java");
        Files.writeString(
                file, SOURCE.formatted(name, types, methods, flagged, quoted(List.of(retired))));
        files.add(file);
    }

    private static String quoted(List<String> names) {
        return names.stream().map(JsonText::quoted).collect(joining(", "));
    }

    private static String holder(String name, List<Row> rows, Function<Row, String> type) {
        return rows.stream()
                .map(row -> type.apply(row) + " " + row.field())
                .collect(joining(", ", "record " + name + "(", ") {}\n"));
    }

    /** Returns a holder in which only the field of the given row is set. */
    private static String method(
            String holder, String name, List<Row> rows, Function<Row, String> value) {
        StringBuilder body = new StringBuilder();
        for (Row row : rows) {
            String fields =
                    rows.stream()
                            .map(each -> each.equals(row) ? value.apply(row) : "null")
                            .collect(joining(", "));
            body.append(
                    "if (row.equals(\"%s\")) return new %s(%s);\n"
                            .formatted(row.name(), holder, fields));
        }
        return "protected %s %s(String row) { %s return null; }\n".formatted(holder, name, body);
    }

    void compile() throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> options = List.of("-proc:none", "-cp", System.getProperty("java.class.path"));
        StringWriter said = new StringWriter();
        try (StandardJavaFileManager all = compiler.getStandardFileManager(null, null, null)) {
            var sources = all.getJavaFileObjectsFromPaths(files);
            boolean done = compiler.getTask(said, all, null, options, null, sources).call();
            assertThat(done).as("%s", said).isTrue();
        }
    }

    TableShop<Object, Object, Object, Object, Object, Object> shop(String release) {
        return create(release + ".Shop");
    }

    /** The same state machine, for a group with partitions. */
    TableShop<Object, Object, Object, Object, Object, Object> keyed(String release) {
        return create(release + ".Shop$Keyed");
    }

    @SuppressWarnings("unchecked") // each release gets only its own values
    private TableShop<Object, Object, Object, Object, Object, Object> create(String name) {
        try {
            return (TableShop<Object, Object, Object, Object, Object, Object>)
                    loader.loadClass(name).getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(name, e);
        }
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
