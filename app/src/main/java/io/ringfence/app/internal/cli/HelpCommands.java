package io.ringfence.app.internal.cli;

import static java.util.stream.Collectors.partitioningBy;

import io.ringfence.app.internal.support.Exit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands {@code help}, {@code version} and {@code completion}, and the help's layout. */
final class HelpCommands {
    private static final Set<String> CONNECTION_OPTIONS =
            Set.of(
                    "--url",
                    "--timeout",
                    "--secrets-dir",
                    "--http-token",
                    "--http-token-file",
                    "--tls-ca",
                    "--tls-cert",
                    "--tls-key");

    private HelpCommands() {}

    /** Lists the connection options last, under a heading, in the help of every subcommand. */
    static void install(CommandLine line) {
        Map<String, IHelpSectionRenderer> sections = new HashMap<>(line.getHelpSectionMap());
        sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, new OptionList());
        line.setHelpSectionMap(sections);
    }

    /** Not a lambda, which a class archive cannot hold for an interface of picocli. */
    private static final class OptionList implements IHelpSectionRenderer {
        @Override
        public String render(CommandLine.Help help) {
            boolean isClient = help.commandSpec().findOption("--url") != null;
            if (!isClient) return help.optionList();
            Map<Boolean, List<OptionSpec>> options =
                    help.commandSpec().options().stream()
                            .collect(
                                    partitioningBy(
                                            o -> CONNECTION_OPTIONS.contains(o.longestName())));
            return help.optionListExcludingGroups(options.get(false))
                    + help.optionListGroupSections()
                    + help.createHeading("%nConnection:%n")
                    + help.optionListExcludingGroups(options.get(true));
        }
    }

    @Command(name = "help", description = "Explains a command: help lease acquire.")
    static final class Explain implements Callable<Integer> {
        @Spec private CommandSpec spec;

        @Parameters(
                paramLabel = "COMMAND",
                arity = "0..*",
                description = "Without one, all commands are listed.")
        private List<String> words = List.of();

        @Override
        public Integer call() {
            CommandLine explained = spec.parent().commandLine();
            for (String word : words) {
                CommandLine below = explained.getSubcommands().get(word);
                if (below == null) {
                    String name = explained.getCommandSpec().qualifiedName();
                    throw new ParameterException(
                            spec.commandLine(), name + " has no command '" + word + "'");
                }
                explained = below;
            }
            explained.usage(spec.commandLine().getOut());
            return Exit.OK;
        }
    }

    @Command(name = "version", description = "Shows the version.")
    static final class Version implements Callable<Integer> {
        @Spec private CommandSpec spec;

        @Override
        public Integer call() {
            spec.parent().commandLine().printVersionHelp(spec.commandLine().getOut());
            return Exit.OK;
        }
    }

    @Command(
            name = "completion",
            description = "Prints a script that completes commands and options in bash and zsh.",
            footerHeading = "%nTo use it:%n",
            footer = {
                "  source <(ringfence completion bash)   # in ~/.bashrc",
                "  source <(ringfence completion zsh)    # in ~/.zshrc, after compinit"
            })
    static final class Completion implements Callable<Integer> {
        enum Shell {
            bash,
            zsh
        }

        @Spec private CommandSpec spec;

        @Parameters(paramLabel = "SHELL", description = "bash or zsh. Both take the same script.")
        @SuppressWarnings("UnusedVariable") // picocli checks it
        private Shell shell;

        @Override
        public Integer call() {
            spec.commandLine()
                    .getOut()
                    .print(AutoComplete.bash("ringfence", spec.parent().commandLine()));
            spec.commandLine().getOut().flush();
            return Exit.OK;
        }
    }
}
