package io.ringfence.multijvm.harness.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What all clients asked and were told.
 *
 * @param operations without those that were rejected, for these never happened
 */
public record History(List<Operation> operations) {
    public History {
        operations =
                operations.stream()
                        .sorted(Comparator.comparingLong(Operation::invokedNanos))
                        .toList();
    }

    /**
     * Key by key, since each is an object of its own: a history is right if each of its parts is.
     */
    public Map<String, List<Operation>> byKey() {
        return operations.stream()
                .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toList()));
    }

    public long count(Predicate<Operation> wanted) {
        return operations.stream().filter(wanted).count();
    }

    /** The same with another answer to one of its operations. */
    public History with(Operation one, Result other) {
        List<Operation> changed = new ArrayList<>(operations);
        changed.set(operations.indexOf(one), one.answering(other));
        return new History(changed);
    }

    /** How many of each kind of call, and with which kind of answer. */
    public String summary() {
        Map<String, Long> kinds =
                operations.stream()
                        .collect(
                                Collectors.groupingBy(
                                        History::kind, TreeMap::new, Collectors.counting()));
        return operations.size() + " operations: " + kinds;
    }

    private static String kind(Operation o) {
        return o.call().getClass().getSimpleName() + "/" + o.result().getClass().getSimpleName();
    }

    /**
     * Holds it to be linearizable.
     *
     * @param file where the operations of an offending key are written
     */
    public void verify(Checker checker, Path file) {
        byKey().forEach((key, ofKey) -> verify(key, ofKey, checker.check(ofKey), file));
    }

    private static void verify(String key, List<Operation> ofKey, Verdict verdict, Path file) {
        if (verdict instanceof Verdict.Linearizable) return;
        write(ofKey, file);
        throw new AssertionError(
                "key %s, whose whole history is in %s: %s".formatted(key, file, verdict));
    }

    private static void write(List<Operation> operations, Path file) {
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.write(file, operations.stream().map(Operation::toString).toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
