package io.ringfence.app.command.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.app.command.Console;
import io.ringfence.app.command.RingfenceCommand;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class DefaultsTest {
    private static final Config WHOLE = ConfigFactory.load();

    @Test
    void builtInDefaultsMatchTheReferenceConfiguration() {
        Defaults defaults = new Defaults(LoadedSettings.of(Optional.empty(), Exit.USAGE), Map.of());
        CommandLine all = RingfenceCommand.commandLine(Console.ofSystem(), defaults);
        Map<String, String> asked = new TreeMap<>();
        add(all, asked);
        Map<String, String> settings = Defaults.reference();
        assertThat(asked).hasSizeGreaterThan(settings.size());
        asked.forEach(
                (setting, inFile) ->
                        assertThat(settings.get(setting)).as(setting).isEqualTo(inFile));
        assertThat(asked).containsAllEntriesOf(settings);
    }

    /** Adds the options of a command and its subcommands, with their reference values or null. */
    private static void add(CommandLine command, Map<String, String> asked) {
        for (OptionSpec option : command.getCommandSpec().options()) {
            String name = "." + option.longestName().substring(2);
            for (String of :
                    new String[] {option.command().qualifiedName("."), "ringfence.client"}) {
                String setting = of + name;
                asked.put(setting, WHOLE.hasPath(setting) ? WHOLE.getString(setting) : null);
            }
        }
        command.getSubcommands().values().forEach(below -> add(below, asked));
    }
}
