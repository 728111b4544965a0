package io.ringfence.app.internal.cli;

import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Input;
import io.ringfence.internal.node.validation.SettingNames;
import java.io.File;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

@Command(
        name = "ringfence",
        description = "A replicated registry, with leases and timestamps.",
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = RingfenceCommand.Version.class,
        footerHeading = "%nExit codes:%n",
        footer = {
            "  0  done",
            "  1  not done: rejected, not found, a condition failed, cannot start",
            "  2  wrong usage",
            "  3  unknown: it may have been done",
            "  4  incomplete: erase or rewrite names what remains"
        })
final class RingfenceCommand {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help, and exit.")
    @SuppressWarnings("UnusedVariable") // picocli sets it, and acts on it
    private boolean help;

    @Option(names = "--version", versionHelp = true, description = "Show the version, and exit.")
    @SuppressWarnings("UnusedVariable") // picocli sets it, and acts on it
    private boolean version;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "Settings (HOCON) for the options that the command line does not set.")
    @SuppressWarnings("UnusedVariable") // Execution reads it before the line is parsed
    private File config;

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            Package ours = RingfenceCommand.class.getPackage();
            String number =
                    Optional.ofNullable(ours.getImplementationVersion()).orElse("(not from a jar)");
            return new String[] {"Ringfence " + number};
        }
    }

    private RingfenceCommand() {}

    static int execute(Console console, Defaults defaults, String... args) {
        return commandLine(console, defaults, args)
                .execute(args.length == 0 ? new String[] {"--help"} : args);
    }

    /** Creates a parser with the subcommands that {@code args} need; without arguments, all. */
    @SuppressWarnings("DefaultCharset") // the terminal's charset is intended
    static CommandLine commandLine(Console console, Defaults defaults, String... args) {
        CommandLine line =
                new CommandLine(
                        new RingfenceCommand(), CommandTree.factory(console, defaults.settings()));
        CommandTree.addSubcommands(line, args);
        // A value that begins with @ is a value, not the name of a file with more arguments.
        line.setExpandAtFiles(false);
        Hooks hooks = new Hooks(defaults);
        line.registerConverter(Path.class, hooks);
        HelpCommands.install(line);
        line.setOut(new PrintWriter(console.out(), true));
        line.setErr(new PrintWriter(console.err(), true));
        line.setDefaultValueProvider(hooks);
        line.setParameterExceptionHandler(hooks);
        line.setExecutionExceptionHandler(hooks);
        return line;
    }

    /**
     * What picocli calls. They are not lambdas, because picocli has class files of Java 5, and a
     * class archive cannot hold a lambda for such an interface.
     */
    private static final class Hooks
            implements IDefaultValueProvider,
                    ITypeConverter<Path>,
                    IExecutionExceptionHandler,
                    IParameterExceptionHandler {
        private final Defaults defaults;

        Hooks(Defaults defaults) {
            this.defaults = defaults;
        }

        @Override
        public String defaultValue(ArgSpec arg) {
            if (!(arg instanceof OptionSpec option) || option.usageHelp() || option.versionHelp()) {
                return null;
            }
            boolean isClient = option.command().findOption("--url") != null;
            String name = option.longestName().substring("--".length());
            Optional<String> value =
                    defaults.of(option.command().qualifiedName("."), name, isClient);
            // picocli would interpolate ${...}, even in a password.
            return value.isEmpty() ? null : value.get().replace("${", "$${");
        }

        @Override
        public Path convert(String typed) {
            try {
                return Input.path(typed);
            } catch (CommandFailure e) {
                throw new TypeConversionException(e.getMessage());
            }
        }

        @Override
        public int handleExecutionException(
                Exception e, CommandLine line, CommandLine.ParseResult parsed) throws Exception {
            if (!(e instanceof CommandFailure failure)) throw e;
            line.getErr().println(failure.line());
            return failure.exit();
        }

        @Override
        public int handleParseException(CommandLine.ParameterException e, String[] args) {
            CommandLine line = e.getCommandLine();
            line.getErr().println(new CommandFailure(Exit.USAGE, e.getMessage()).line());
            String hint = suggestion(e).map(name -> "Did you mean " + name + "? ").orElse("");
            line.getErr()
                    .println(hint + "See " + line.getCommandSpec().qualifiedName() + " --help");
            return Exit.USAGE;
        }
    }

    /** The command or option that was misspelled, if one was. */
    private static Optional<String> suggestion(CommandLine.ParameterException e) {
        if (!(e instanceof UnmatchedArgumentException unmatched)) return Optional.empty();
        CommandLine line = e.getCommandLine();
        Set<String> known = new TreeSet<>(line.getSubcommands().keySet());
        known.addAll(line.getCommandSpec().optionsMap().keySet());
        return SettingNames.nearest(unmatched.getUnmatched().get(0), known);
    }
}
