package io.ringfence.multijvm.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The text of an application's sources by file name, which a test edits to make a release. */
public record Sources(Map<String, String> files) {
    public static Sources below(Path directory) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                texts.put(file.getFileName().toString(), Files.readString(file));
            }
        }
        return new Sources(texts);
    }

    public Sources replace(String file, String text, String replacement) {
        assertThat(files.get(file)).containsOnlyOnce(text);
        return with(file, files.get(file).replace(text, replacement));
    }

    public Sources with(String file, String text) {
        Map<String, String> changed = new TreeMap<>(files);
        changed.put(file, text);
        return new Sources(changed);
    }

    public Sources without(String file) {
        Map<String, String> changed = new TreeMap<>(files);
        changed.remove(file);
        return new Sources(changed);
    }

    /**
     * Compiles against the current build, and returns the directory of the classes.
     *
     * @param name one that no concurrent test uses
     */
    public Path compile(String name) throws IOException {
        Path directory = Files.createDirectories(Path.of("target", "releases", name + "-sources"));
        List<Path> written = new ArrayList<>();
        for (Map.Entry<String, String> file : files.entrySet()) {
            written.add(Files.writeString(directory.resolve(file.getKey()), file.getValue()));
        }
        return Application.compile(name, NodeProcess.jar(), written);
    }
}
