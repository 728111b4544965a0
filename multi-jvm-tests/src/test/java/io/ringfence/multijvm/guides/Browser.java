package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Terminal;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** A headless Chromium, which starts for each look at a page. */
record Browser(String program, Path directory) {
    /** For scripts, in the page's own time. */
    private static final String OPTIONS =
            " --headless --disable-gpu --disable-quic --no-first-run --disable-sync"
                    + " --disable-background-networking --disable-component-update"
                    + " --disable-dev-shm-usage --hide-scrollbars --window-size=1100,1400"
                    + " --virtual-time-budget=3000 --user-data-dir=chromium ";

    /**
     * The one of this machine, if it has one.
     *
     * @param directory for what it leaves
     */
    static Optional<Browser> in(Path directory) {
        String[] places = System.getenv("PATH").split(File.pathSeparator);
        return Stream.of("chromium", "chromium-browser", "google-chrome")
                .filter(
                        name ->
                                Stream.of(places)
                                        .anyMatch(p -> Files.isExecutable(Path.of(p, name))))
                .findFirst()
                .map(name -> new Browser(name, directory));
    }

    /** The page's elements, after its scripts have run. */
    String elements(String page) {
        return run("--dump-dom", page);
    }

    /** A picture of the page. */
    void paint(String page, Path file) throws IOException {
        Files.createDirectories(file.getParent());
        run("--screenshot='" + file + "'", page);
        assertThat(file).isNotEmptyFile();
    }

    private String run(String what, String page) {
        // Its sandbox does not start for root.
        String user = System.getProperty("user.name").equals("root") ? " --no-sandbox" : "";
        Terminal run =
                Terminal.run(program + user + OPTIONS + what + " " + page, directory, "look");
        try {
            assertThat(run.exitCode()).as(run::said).isZero();
            return run.said();
        } finally {
            run.kill();
        }
    }
}
