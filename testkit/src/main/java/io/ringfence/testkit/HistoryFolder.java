package io.ringfence.testkit;

import io.ringfence.internal.replica.entity.EntityMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A directory in the source tree with the history files of state machines.
 *
 * @param mayWrite whether a missing file is written, instead of failing the test
 */
record HistoryFolder(Path path, boolean mayWrite) {
    /** Nothing is written on a build server, where the file would never be committed. */
    static HistoryFolder of(Path path) {
        boolean buildServer = Stream.of("CI", "TF_BUILD").anyMatch(HistoryFolder::isSet);
        return new HistoryFolder(path, !buildServer && isWritable(path.toAbsolutePath()));
    }

    private static boolean isSet(String variable) {
        String value = System.getenv(variable);
        return value != null && !value.isEmpty() && !value.equals("false");
    }

    private static boolean isWritable(Path path) {
        return Files.exists(path) ? Files.isWritable(path) : isWritable(path.getParent());
    }

    /** The history file for one version of the state machine, or for its events. */
    Path file(Class<?> machine, Object part) {
        return path.resolve(name(machine) + "-" + part + ".jsonl");
    }

    /** The file with the shape of the state machine's types. */
    Path types(Class<?> machine) {
        return path.resolve(name(machine) + "-types.txt");
    }

    /** Omits the package, so that the class can be moved. */
    private static String name(Class<?> machine) {
        if (machine == EntityMachine.class) return "entities";
        String name = machine.getName();
        return name.substring(name.lastIndexOf('.') + 1).replace('$', '.');
    }

    /**
     * The versions of the machine that have a file.
     *
     * @throws AssertionError if a file's version is newer than the state machine's
     */
    List<Integer> versions(Class<?> machine, int newest) {
        List<Integer> versions = versions(machine);
        int last = versions.isEmpty() ? 0 : versions.get(versions.size() - 1);
        if (last <= newest) return versions;
        throw new AssertionError(
                file(machine, last)
                        + " exists, but version() returns "
                        + newest
                        + ": a released version must never decrease");
    }

    private List<Integer> versions(Class<?> machine) {
        if (!Files.isDirectory(path)) return List.of();
        Pattern file = Pattern.compile(Pattern.quote(name(machine)) + "-(\\d{1,9})\\.jsonl");
        try (Stream<Path> files = Files.list(path)) {
            return files.map(each -> file.matcher(each.getFileName().toString()))
                    .filter(name -> name.matches())
                    .map(name -> Integer.valueOf(name.group(1)))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path, e);
        }
    }
}
