package io.ringfence.testkit;

import io.ringfence.api.JsonMapping;
import io.ringfence.testkit.CorpusClass.Sample;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Each {@link CorpusChange} in each {@link CorpusStyle}, compiled by the real tools. */
final class Corpus implements AutoCloseable {
    /** Which of an entity's types the class is. */
    enum Role {
        STATE("$, Put, Integer"),
        EVENT("Integer, Put, $"),
        BOTH("$, Put, $");

        private final String types;

        Role(String types) {
            this.types = types;
        }
    }

    private record Source(CorpusStyle style, CorpusClass release) {
        /**
         * Releases that differ only in their fields share the other types, which saves compiling.
         */
        Source parts() {
            return new Source(
                    style, new CorpusClass(List.of(), release.constants(), release.kinds()));
        }

        String outer() {
            return style + "_" + release.constants().size() + release.kinds().size();
        }
    }

    /** One change in one style. It has a class loader of its own, so rows can share a group. */
    record Row(CorpusStyle style, CorpusChange change, boolean jacoco) {
        /** Of its kind of entity. */
        String name() {
            return (style + "-" + change).toLowerCase(Locale.ROOT);
        }

        /** After its last release the class stays as it is. */
        CorpusClass release(int number) {
            return change.releases.get(Math.min(number, change.releases.size() - 1));
        }

        Optional<String> cause() {
            return change.cause(style).map(cause -> name() + ":" + cause);
        }

        private Source source(int number) {
            return new Source(
                    number == 0 && change.adoptsTool() ? style.plain() : style, release(number));
        }

        @Override
        public String toString() {
            return name() + (jacoco ? " with JaCoCo" : "");
        }
    }

    private final Map<Source, String> names = new LinkedHashMap<>();
    private final Map<Row, URLClassLoader> loaders = new LinkedHashMap<>();
    private final Path root;
    private final URLClassLoader libraries;

    Corpus(Path root) throws IOException, InterruptedException {
        this.root = root;
        libraries = UserTools.loader(Files.createDirectory(root.resolve("settings")));
        for (Row row : rows(false)) {
            IntStream.range(0, row.change().releases.size())
                    .forEach(n -> names.putIfAbsent(row.source(n), "C" + names.size()));
        }
        generate();
        UserTools.kotlinc(root.resolve("kotlin"), root.resolve("classes"));
        UserTools.javacWithLombok(root.resolve("java"), root.resolve("classes"));
        UserTools.instrument(root.resolve("classes"), root.resolve("instrumented"));
    }

    static List<Row> rows(boolean jacoco) {
        List<Row> rows = new ArrayList<>();
        for (CorpusStyle style : CorpusStyle.values()) {
            for (CorpusChange change : CorpusChange.values()) {
                if (change.adoptsTool() && style == style.plain()) continue;
                if (change.releases.stream()
                        .flatMap(each -> each.fields().stream())
                        .allMatch(style::canExpress)) {
                    rows.add(new Row(style, change, jacoco));
                }
            }
        }
        return rows;
    }

    private void generate() throws IOException {
        StringBuilder kotlin = new StringBuilder(CorpusStyle.KOTLIN_PRELUDE);
        StringBuilder kinds = new StringBuilder("package shop; public class Kinds {\n");
        kinds.append(
                "public record Put(String get) implements java.util.function.Supplier<String>"
                        + " {}\n");
        Map<Source, String> classes = new LinkedHashMap<>();
        for (Map.Entry<Source, String> each : names.entrySet()) {
            Source source = each.getKey();
            String name = each.getValue();
            classes.merge(
                    source.parts(), source.style().stored(name, source.release()), String::concat);
            for (Role role : Role.values()) {
                kinds.append(
                        "public static class %s%s extends %s<%s> {}\n"
                                .formatted(
                                        name,
                                        role,
                                        CorpusKind.class.getName(),
                                        role.types.replace(
                                                "$", source.outer() + "." + name + ".Stored")));
            }
        }
        for (Map.Entry<Source, String> each : classes.entrySet()) {
            CorpusStyle style = each.getKey().style();
            String outer = each.getKey().outer();
            String text = style.parts(outer, each.getKey().release(), each.getValue());
            if (style.isKotlin()) kotlin.append(text);
            else write("java/" + style + "/" + outer + ".java", CorpusStyle.JAVA_PRELUDE + text);
        }
        write("kotlin/Corpus.kt", kotlin.toString());
        write("java/Kinds.java", kinds + "}");
        write(
                "java/" + CorpusStyle.LOMBOK_PROPERTIES + "/lombok.config",
                "lombok.anyConstructor.addConstructorProperties = true");
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    private Class<?> load(Row row, String name) throws IOException, ClassNotFoundException {
        if (!loaders.containsKey(row)) {
            URL classes = root.resolve(row.jacoco() ? "instrumented" : "classes").toUri().toURL();
            loaders.put(row, new URLClassLoader(new URL[] {classes}, libraries));
        }
        return loaders.get(row).loadClass("shop." + name);
    }

    Object value(Row row, int release, Sample sample)
            throws IOException, ReflectiveOperationException {
        Source source = row.source(release);
        Class<?> stored = load(row, source.outer() + "$" + names.get(source) + "$Stored");
        return row.release(release).create(stored, sample);
    }

    /** The command that stores a sample. Each release has keys of its own. */
    Object put(Row row, int release, Sample sample)
            throws IOException, ReflectiveOperationException {
        return load(row, "Kinds$Put")
                .getConstructor(String.class)
                .newInstance(key(row, release, sample));
    }

    static String key(Row row, int release, Sample sample) {
        return row.name() + " " + release + " " + sample;
    }

    CorpusKind<?, ?, ?> kind(Row row, int release, Role role, JsonMapping json)
            throws IOException, ReflectiveOperationException {
        Map<String, Object> samples = new LinkedHashMap<>();
        for (Sample each : Sample.values()) {
            samples.put(key(row, release, each), value(row, release, each));
        }
        Class<?> type = load(row, "Kinds$" + names.get(row.source(release)) + role);
        var kind = (CorpusKind<?, ?, ?>) type.getConstructor().newInstance();
        kind.init(
                row.name(),
                json,
                role == Role.EVENT ? 0 : value(row, release, Sample.EMPTY),
                samples::get);
        return kind;
    }

    @Override
    public void close() throws IOException {
        for (URLClassLoader each : loaders.values()) each.close();
        libraries.close();
    }
}
