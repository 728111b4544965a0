package io.ringfence.app.internal.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.LoadedSettings;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.node.validation.SettingNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Finds settings below {@code ringfence} that nothing reads. Most are misspelled. */
final class UnknownSettings {
    private static final String ROOT = "ringfence";
    private static final String CLIENT = "ringfence.client";

    /**
     * Common client settings. Collecting all known settings takes longer than most commands, so
     * clients skip the check if they set only these.
     */
    private static final Set<String> COMMON =
            Set.of(
                    "consistency",
                    "http-token",
                    "http-token-file",
                    "json",
                    "secrets-dir",
                    "timeout",
                    "tls-ca",
                    "tls-cert",
                    "tls-key",
                    "url");

    private UnknownSettings() {}

    /**
     * Returns a warning for each unknown setting. The commands {@code node} and {@code demo} check
     * all settings, and other commands only the client settings.
     */
    static List<String> warnings(Console console, LoadedSettings loaded, String command) {
        if (loaded.path().isEmpty()) return List.of();
        boolean runsNodes = command.equals("node") || command.equals("demo");
        if (!runsNodes && hasOnlyCommonSettings(loaded.options())) return List.of();
        Defaults defaults = new Defaults(loaded, Map.of());
        Set<String> known = known(RingfenceCommand.commandLine(console, defaults));
        return paths(loaded.all(), runsNodes ? ROOT : CLIENT).stream()
                .filter(path -> !known.contains(path))
                .filter(path -> !SettingNames.isFreeForm(ConfigUtil.splitPath(path)))
                .map(path -> warning(loaded, path, known))
                .toList();
    }

    private static String warning(LoadedSettings loaded, String path, Set<String> known) {
        String hint =
                SettingNames.nearest(
                                relativePath(path),
                                known.stream().map(UnknownSettings::relativePath).toList())
                        .map(near -> "; did you mean " + ROOT + "." + near + "?")
                        .orElse("");
        return "ringfence: warning: nothing reads %s in %s%s"
                .formatted(Table.plain(path), loaded.path().orElseThrow(), hint);
    }

    private static String relativePath(String path) {
        return path.substring(ROOT.length() + 1);
    }

    private static boolean hasOnlyCommonSettings(Config options) {
        return !options.hasPath(CLIENT)
                || COMMON.containsAll(options.getConfig(CLIENT).root().keySet());
    }

    /** The paths of the reference configuration, the profiles, and all commands' options. */
    private static Set<String> known(CommandLine commands) {
        Config reference = ConfigFactory.defaultReference();
        Set<String> known = paths(reference, ROOT);
        known.addAll(paths(reference.getConfig("ringfence.profiles.default"), ROOT));
        add(commands, known);
        return known;
    }

    private static void add(CommandLine command, Set<String> known) {
        boolean isClient = command.getCommandSpec().findOption("--url") != null;
        for (OptionSpec option : command.getCommandSpec().options()) {
            String name = "." + option.longestName().replaceFirst("^--", "");
            known.add(command.getCommandSpec().qualifiedName(".") + name);
            if (isClient) known.add(CLIENT + name);
        }
        command.getSubcommands().values().forEach(below -> add(below, known));
    }

    private static Set<String> paths(Config config, String below) {
        if (!config.hasPath(below)) return new TreeSet<>();
        return config.getConfig(below).entrySet().stream()
                .map(each -> below + "." + each.getKey())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
