package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.Terminal;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.upgrades.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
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
        follow(Path.of(".."));
    }

    @Test
    @Tag("release")
    void theTutorialOfTheLastReleaseWorksWithThisBuild() throws IOException {
        follow(ReleasedBuild.get().root());
    }

    private void follow(Path checkout) throws IOException {
        TutorialPage page =
                TutorialPage.read(
                        checkout.resolve("docs/use/tutorial.md"),
                        Map.of("2551", port(), "2552", port(), "2553", port()));
        TutorialProject project = new TutorialProject(root);
        project.write(page.takeFiles());
        project.checkVersions(checkout);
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
        killTheLeader(page);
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

    /** The page calls the leader r1, and tells the reader to swap the names. */
    private void killTheLeader(TutorialPage page) {
        String question = page.takeDialogue().get(0);
        AtomicReference<String> answer = new AtomicReference<>();
        // The answer is "none" while the leader moves, or responds late.
        Await.until(
                "a node names the leader",
                TestCluster.FORMING,
                () -> {
                    answer.set(terminals.answer(question));
                    return REPLICAS.contains(answer.get());
                },
                answer::get);
        String leader = answer.get();
        terminals.kill(page.takeCommand(), leader);
        terminals.talk(
                page.takeDialogue().stream()
                        .map(line -> line.replace(leader + ">", "r1>"))
                        .toList());
    }

    /** The page says that the project's test protects the data of earlier releases. */
    private static void makeMistake(TutorialProject project) throws IOException {
        String renaming =
                """
                -    public String name() { return "stock"; }
                +    public String name() { return "inventory"; }
                """;
        project.change(Map.of("src/main/java/shop/Stock.java", renaming));
        assertThat(project.buildExpectingFailure("mvn test"))
                .contains("the kind of entity stock was removed or renamed");
    }

    private void upgrade(TutorialPage page, TutorialProject project, Map<String, String> nodes)
            throws IOException {
        project.change(page.takeChanges());
        project.build(page.takeCommand());
        nodes.replaceAll((replica, command) -> command.replace("shop-1.jar", "shop-2.jar"));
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
