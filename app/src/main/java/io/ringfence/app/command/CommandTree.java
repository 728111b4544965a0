package io.ringfence.app.command;

import io.ringfence.app.command.admin.BackupCommand;
import io.ringfence.app.command.admin.GroupCommands;
import io.ringfence.app.command.admin.MemberCommands;
import io.ringfence.app.command.admin.OutboxCommands;
import io.ringfence.app.command.admin.StatusCommand;
import io.ringfence.app.command.data.BenchCommands;
import io.ringfence.app.command.data.GetCommand;
import io.ringfence.app.command.data.KeyCommands;
import io.ringfence.app.command.data.KeyFiles;
import io.ringfence.app.command.data.LeaseCommands;
import io.ringfence.app.command.data.LockCommand;
import io.ringfence.app.command.data.PutCommand;
import io.ringfence.app.command.data.TransactionCommand;
import io.ringfence.app.command.data.WatchCommand;
import io.ringfence.app.command.local.DemoCommand;
import io.ringfence.app.command.local.JournalCommand;
import io.ringfence.app.command.local.NodeCommand;
import io.ringfence.app.command.local.RecoveryCommands;
import io.ringfence.app.command.support.ClientCommand;
import io.ringfence.app.command.support.LoadedSettings;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.IFactory;

/**
 * The subcommands of {@code ringfence}, by name. Creating a subcommand loads its class, and for
 * some of them half of the node. So if the arguments name a subcommand, only that one is created.
 */
final class CommandTree {
    /** In the order in which the help lists them. */
    private static final List<String> NAMES =
            List.of(
                    "demo",
                    "node",
                    "put",
                    "get",
                    "delete",
                    "list",
                    "txn",
                    "watch",
                    "lease",
                    "lease acquire",
                    "lease renew",
                    "lease release",
                    "lease check",
                    "lease list",
                    "lease get",
                    "lock",
                    "timestamp",
                    "status",
                    "health",
                    "snapshot",
                    "backup",
                    "restore",
                    "export",
                    "import",
                    "new-epoch",
                    "promote",
                    "step-down",
                    "transfer",
                    "members",
                    "member",
                    "member add",
                    "member promote",
                    "member remove",
                    "member replace",
                    "outbox",
                    "outbox list",
                    "outbox skip",
                    "outbox accept",
                    "bench",
                    "bench write",
                    "bench read",
                    "bench mixed",
                    "journal",
                    "journal inspect",
                    "recover-group",
                    "completion",
                    "help",
                    "version");

    private static final Map<String, String> ALIASES =
            Map.of("del", "delete", "found-anew", "recover-group");

    /** Commands that describe all other commands, and so need the complete tree. */
    private static final Set<String> NEED_ALL_COMMANDS = Set.of("completion", "help");

    private CommandTree() {}

    /** Adds the subcommands that these arguments can need. */
    static void addSubcommands(CommandLine root, String... args) {
        List<String> words = Stream.of(args).map(arg -> ALIASES.getOrDefault(arg, arg)).toList();
        String first = words.isEmpty() ? "" : words.get(0);
        String second = words.size() < 2 ? "" : first + " " + words.get(1);
        for (String name : NAMES) {
            boolean isNested = name.indexOf(' ') > 0;
            if (isNested && NAMES.contains(second) && !name.equals(second)) continue;
            boolean isSelected = NAMES.contains(first) && !NEED_ALL_COMMANDS.contains(first);
            if (isSelected && !name.equals(first) && !name.startsWith(first + " ")) continue;
            CommandLine parent =
                    isNested ? root.getSubcommands().get(name.replaceFirst(" .*", "")) : root;
            parent.addSubcommand(new CommandLine(type(name), root.getFactory()));
        }
    }

    private static Class<?> type(String name) {
        return switch (name) {
            case "demo" -> DemoCommand.class;
            case "node" -> NodeCommand.class;
            case "put" -> PutCommand.class;
            case "get" -> GetCommand.class;
            case "delete" -> KeyCommands.Delete.class;
            case "list" -> KeyCommands.ListAll.class;
            case "txn" -> TransactionCommand.class;
            case "watch" -> WatchCommand.class;
            case "lease" -> LeaseCommands.class;
            case "lease acquire" -> LeaseCommands.Acquire.class;
            case "lease renew" -> LeaseCommands.Renew.class;
            case "lease release" -> LeaseCommands.Release.class;
            case "lease check" -> LeaseCommands.Check.class;
            case "lease list" -> LeaseCommands.ListAll.class;
            case "lease get" -> LeaseCommands.Get.class;
            case "lock" -> LockCommand.class;
            case "timestamp" -> GroupCommands.Timestamp.class;
            case "status" -> StatusCommand.class;
            case "snapshot" -> GroupCommands.Snapshot.class;
            case "backup" -> BackupCommand.class;
            case "restore" -> RecoveryCommands.Restore.class;
            case "export" -> KeyFiles.Export.class;
            case "import" -> KeyFiles.Import.class;
            case "new-epoch" -> GroupCommands.NewEpoch.class;
            case "promote" -> GroupCommands.Promote.class;
            case "step-down" -> GroupCommands.StepDown.class;
            case "transfer" -> GroupCommands.Transfer.class;
            case "members" -> MemberCommands.Members.class;
            case "member" -> MemberCommands.class;
            case "member add" -> MemberCommands.Add.class;
            case "member promote" -> MemberCommands.Promote.class;
            case "member remove" -> MemberCommands.Remove.class;
            case "member replace" -> MemberCommands.Replace.class;
            case "outbox" -> OutboxCommands.class;
            case "outbox list" -> OutboxCommands.ListAll.class;
            case "outbox skip" -> OutboxCommands.Skip.class;
            case "outbox accept" -> OutboxCommands.Accept.class;
            case "bench" -> BenchCommands.class;
            case "bench write" -> BenchCommands.Write.class;
            case "bench read" -> BenchCommands.Read.class;
            case "bench mixed" -> BenchCommands.Mixed.class;
            case "journal" -> JournalCommand.class;
            case "journal inspect" -> JournalCommand.Inspect.class;
            case "recover-group" -> RecoveryCommands.RecoverGroup.class;
            case "health" -> GroupCommands.Health.class;
            case "completion" -> HelpCommands.Completion.class;
            case "help" -> HelpCommands.Explain.class;
            case "version" -> HelpCommands.Version.class;
            default -> throw new IllegalArgumentException("no command " + name);
        };
    }

    /** Creates commands, and injects the console and the settings. */
    static IFactory factory(Console console, LoadedSettings settings) {
        return new Factory(List.of(console, settings));
    }

    private record Factory(List<Object> given) implements IFactory {
        @Override
        public <K> K create(Class<K> type) throws Exception {
            if (!Callable.class.isAssignableFrom(type)) {
                return CommandLine.defaultFactory().create(type);
            }
            Constructor<?> constructor = type.getDeclaredConstructors()[0];
            Object[] wanted = Stream.of(constructor.getParameterTypes()).map(this::find).toArray();
            constructor.setAccessible(true);
            K command = type.cast(constructor.newInstance(wanted));
            if (command instanceof ClientCommand client) client.console = find(Console.class);
            return command;
        }

        private <G> G find(Class<G> wanted) {
            return wanted.cast(given.stream().filter(wanted::isInstance).findFirst().orElseThrow());
        }
    }
}
