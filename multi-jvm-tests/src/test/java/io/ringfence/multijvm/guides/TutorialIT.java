package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.Terminal;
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

/** Follows {@code docs/use/tutorial.md}, and checks the output that the page shows. */
class TutorialIT {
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
    @DisplayName("each file, command and output in the tutorial is correct")
    void theTutorialIsCorrect() throws IOException {
        TutorialPage page =
                TutorialPage.read(
                        "tutorial.md", Map.of("2551", port(), "2552", port(), "2553", port()));
        TutorialProject project = new TutorialProject(root);
        project.write(page.takeFiles());
        project.checkVersions();
        assertThat(project.build(page.takeCommand()))
                .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
        Map<String, String> nodes = new TreeMap<>();
        for (String replica : REPLICAS) {
            nodes.put(replica, page.takeCommand());
            assertThat(nodes.get(replica)).contains("-Dringfence.replica=" + replica + " ");
        }
        startAsAnEditorDoes(nodes.get("r1").replaceAll(" -D\\S+", ""));
        terminals.start(nodes);
        terminals.talk(page.takeDialogue());
        terminals.talk(page.takeDialogue());
        terminals.kill(page.takeCommand(), "r1");
        terminals.talk(page.takeDialogue());
        terminals.killAll();
        terminals.start(nodes);
        terminals.talk(page.takeDialogue());
        upgrade(page, project, nodes);
        assertThat(page.isDone()).isTrue();
        terminals.killAll();
        makeMistake(project);
    }

    /** Without options, at first. */
    private void startAsAnEditorDoes(String command) {
        Terminal editor = Terminal.run(command, root, "editor");
        try {
            assertThat(editor.exitCode()).as(editor::output).isEqualTo(1);
            assertThat(editor.output()).contains("ringfence.replica is not set");
        } finally {
            editor.kill();
        }
    }

    /** The page on changes shows how the project's test finds this mistake. */
    private static void makeMistake(TutorialProject project) throws IOException {
        TutorialPage page = TutorialPage.read("releases.md", Map.of());
        page.takeOnly("## A test finds mistakes");
        project.change(page.takeChanges());
        assertThat(project.buildExpectingFailure("mvn test").lines().toList())
                .containsSequence(page.takeDialogue());
        assertThat(page.isDone()).isTrue();
    }

    private void upgrade(TutorialPage page, TutorialProject project, Map<String, String> nodes)
            throws IOException {
        project.change(page.takeChanges());
        project.build(page.takeCommand());
        nodes.replaceAll((replica, command) -> command.replace("stock-1.jar", "stock-2.jar"));
        assertThat(nodes.get("r3")).isEqualTo(page.takeCommand());
        terminals.replace("r3", nodes.get("r3"));
        terminals.talk(page.takeDialogue());
        terminals.replace("r2", nodes.get("r2"));
        terminals.replace("r1", nodes.get("r1"));
        terminals.talk(page.takeDialogue());
    }

    private static String port() {
        return Integer.toString(Ports.free());
    }
}
