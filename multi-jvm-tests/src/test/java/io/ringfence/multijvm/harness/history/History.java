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
 * The requests and responses of all clients.
 *
 * @param operations excluding the rejected ones, which never took effect
 */
public record History(List<Operation> operations) {
    public History {
        operations =
                operations.stream()
                        .sorted(Comparator.comparingLong(Operation::invokedNanos))
                        .toList();
    }

    /** Linearizability is compositional, so each key can be checked separately. */
    public Map<String, List<Operation>> byKey() {
        return operations.stream()
                .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toList()));
    }

    public long count(Predicate<Operation> wanted) {
        return operations.stream().filter(wanted).count();
    }

    /** A copy in which one operation has another result. */
    public History with(Operation one, Result other) {
        List<Operation> changed = new ArrayList<>(operations);
        changed.set(operations.indexOf(one), one.answering(other));
        return new History(changed);
    }

    /** Counts the operations by kind of call and result. */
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
     * Asserts that the history is linearizable.
     *
     * @param file receives the operations of an offending key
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
