package io.ringfence.multijvm.storage;

import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts nodes on an external database: one that a killed node left running. */
final class GivenDatabase {

    private GivenDatabase() {}

    /**
     * @param directory the node's data directory, which gets no database
     * @param more additional JVM options
     */
    static void start(TestCluster cluster, Node node, Login login, Path directory, String... more) {
        List<String> words = new ArrayList<>(cluster.arguments(node));
        words.set(words.indexOf("--data-dir") + 1, directory.toString());
        words.addAll(login.options());
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        jvm.addAll(List.of(more));
        node.start(words, jvm);
    }
}
