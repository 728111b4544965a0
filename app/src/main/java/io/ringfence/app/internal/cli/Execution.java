package io.ringfence.app.internal.cli;

import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Input;
import io.ringfence.app.internal.support.LoadedSettings;
import java.io.File;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Runs a command line, and returns its exit code. */
public final class Execution {
    private static final String CONFIG = "--config";

    private Execution() {}

    /** Calls {@link #run} with this process's console and environment. */
    public static int runProcess(String... args) {
        Console console = Console.ofSystem();
        // Scripts parse the output, so numbers have the same format in every locale.
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        int exit = run(console, System.getenv(), args);
        // The output of a node is its log, not a result.
        boolean log = args.length > 0 && args[0].equals("node");
        return log ? exit : checkOutput(console, exit);
    }

    /** Turns success into {@link Exit#UNKNOWN} if the output could not be written to its file. */
    private static int checkOutput(Console console, int exit) {
        if (!console.out().checkError() || Console.isPipeOrTerminal()) return exit;
        String line = "the output could not be written completely: is its disk full?";
        int lost = report(console, new CommandFailure(Exit.UNKNOWN, line));
        return exit == Exit.OK ? lost : exit;
    }

    /** Runs a command line, and returns the exit code. Blocks until the command ends. */
    public static int run(Console console, Map<String, String> environment, String... args) {
        String command = args.length == 0 ? "" : args[0];
        Map<String, String> variables = Variables.cleaned(environment, console, command);
        try {
            for (int i = 0; i < args.length; i++) requireDecoded("argument " + (i + 1), args[i]);
            for (String name : variables.keySet()) {
                if (name.startsWith(Variables.PREFIX)) requireDecoded(name, variables.get(name));
            }
            // A secret agent may still be writing a node's settings, so a restart can succeed.
            int unreadable = command.equals("node") ? Exit.REJECTED : Exit.USAGE;
            LoadedSettings settings = new LoadedSettings(settingsFile(variables, args), unreadable);
            UnknownSettings.warnings(console, settings, command).forEach(console.err()::println);
            int exit = RingfenceCommand.execute(console, new Defaults(settings, variables), args);
            boolean unwritten = settings.path().isPresent() && settings.file().isEmpty();
            return exit == Exit.USAGE && unwritten ? unreadable : exit;
        } catch (CommandFailure e) {
            return report(console, e);
        }
    }

    /** The JVM replaces bytes that the locale cannot decode, which could make two keys equal. */
    private static void requireDecoded(String what, String text) {
        if (text.indexOf('\uFFFD') >= 0) throw Input.notInLocale(what);
    }

    private static int report(Console console, CommandFailure e) {
        console.err().println(e.line());
        return e.exit();
    }

    /** The settings are loaded before parsing, because they contain the options' defaults. */
    private static Optional<File> settingsFile(Map<String, String> environment, String... args) {
        String file = environment.get("RINGFENCE_CONFIG");
        // The arguments after -- belong to another program.
        int end = List.of(args).indexOf("--");
        for (int i = 0; i < (end < 0 ? args.length : end); i++) {
            if (args[i].startsWith(CONFIG + "=")) file = args[i].substring(CONFIG.length() + 1);
            if (args[i].equals(CONFIG) && i + 1 < args.length) file = args[i + 1];
        }
        return Optional.ofNullable(file).map(File::new);
    }
}
