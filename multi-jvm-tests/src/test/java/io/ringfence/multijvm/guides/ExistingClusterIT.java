package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows {@code docs/use/existing-cluster.md}, and checks the output that the page shows. */
class ExistingClusterIT {
    private static final List<String> REPLICAS = List.of("r1", "r2", "r3");

    @TempDir Path root;

    private Terminals terminals;

    @BeforeEach
    void open() {
        terminals = new Terminals(root);
    }

    @AfterEach
    void endAll() {
        terminals.endAll(REPLICAS);
    }

    @Test
    @DisplayName("G9 each file, command and output on the page about existing clusters is correct")
    void thePageIsCorrect() throws IOException {
        Map<String, String> ports = new TreeMap<>();
        for (int port = 2551; port <= 2554; port++) {
            ports.put(Integer.toString(port), Integer.toString(Ports.free()));
        }
        TutorialPage page = TutorialPage.read("existing-cluster.md", ports);
        TutorialProject project = new TutorialProject(root);
        Map<String, String> build = TutorialPage.read("tutorial.md", Map.of()).takeFiles();
        build.keySet().removeIf(name -> name.endsWith(".java") || name.endsWith(".conf"));
        project.write(build);
        project.write(page.takeFiles());
        assertThat(project.build(page.takeCommand())).contains("BUILD SUCCESS");
        terminals.start(Map.of("till", page.takeCommand()));
        Map<String, String> members = new TreeMap<>();
        for (String replica : REPLICAS) members.put(replica, page.takeCommand());
        terminals.start(members);
        terminals.talk(page.takeDialogue());
        terminals.kill(page.takeCommand(), "r1");
        terminals.talk(page.takeDialogue());
        terminals.start(Map.of("r1", members.get("r1")));
        terminals.talk(page.takeDialogue());
        assertThat(page.isDone()).isTrue();
    }
}
