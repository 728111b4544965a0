package io.ringfence.app.internal.demo;

import io.ringfence.app.internal.node.LocalCommand;
import io.ringfence.app.internal.node.Logging;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.LoadedSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "demo", description = "Runs a whole group on this machine. Ctrl-C stops it.")
public final class DemoCommand extends LocalCommand {
    private final Console console;
    private final LoadedSettings loaded;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "How many nodes, 1 to 9 (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Directory for the data, which the next demo continues with "
                            + "(default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Option(
            names = "--http-port",
            paramLabel = "P",
            description =
                    "HTTP port of the first node; the others use the next ones (default: "
                            + "${DEFAULT-VALUE}).")
    private int httpPort;

    @Option(
            names = "--profile",
            paramLabel = "P",
            description = "Profile of the nodes: default or fast (default: default).")
    private String profile;

    @Option(names = "--json", description = "Print and log in JSON, one object a line.")
    private boolean json;

    DemoCommand(Console console, LoadedSettings loaded) {
        this.console = console;
        this.loaded = loaded;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (json) Logging.useJson();
        try {
            Demo.run(settings(), new DemoOutput(console.out(), json));
            return Exit.OK;
        } catch (DemoException e) {
            throw new CommandFailure(Exit.REJECTED, e.getMessage());
        }
    }

    private DemoSettings settings() {
        List<String> arguments = new ArrayList<>();
        if (profile != null) arguments.addAll(List.of("--profile", profile));
        loaded.path().ifPresent(path -> arguments.addAll(List.of("--config", path.toString())));
        return validated(() -> new DemoSettings(nodes, directory, httpPort, arguments));
    }
}
