package io.ringfence.app.internal.cli;

import io.ringfence.app.internal.admin.ConsumerCommands;
import io.ringfence.app.internal.admin.GroupCommands;
import io.ringfence.app.internal.admin.InitCommand;
import io.ringfence.app.internal.admin.InspectCommands;
import io.ringfence.app.internal.admin.MemberCommands;
import io.ringfence.app.internal.admin.OutboxCommands;
import io.ringfence.app.internal.admin.PartitionCommands;
import io.ringfence.app.internal.admin.StatusCommand;
import io.ringfence.app.internal.backup.BackupCommand;
import io.ringfence.app.internal.backup.GroupFreeze;
import io.ringfence.app.internal.demo.DemoCommand;
import io.ringfence.app.internal.entities.EntityCommands;
import io.ringfence.app.internal.entities.EraseCommand;
import io.ringfence.app.internal.entities.PurgeCommand;
import io.ringfence.app.internal.entities.RewriteCommand;
import io.ringfence.app.internal.node.NodeCommand;
import io.ringfence.app.internal.recovery.EmptyReplicaCommand;
import io.ringfence.app.internal.recovery.JournalCommand;
import io.ringfence.app.internal.recovery.RecoveryCommands;
import io.ringfence.app.internal.registry.BenchCommands;
import io.ringfence.app.internal.registry.GetCommand;
import io.ringfence.app.internal.registry.KeyCommands;
import io.ringfence.app.internal.registry.KeyFiles;
import io.ringfence.app.internal.registry.LeaseCommands;
import io.ringfence.app.internal.registry.LockCommand;
import io.ringfence.app.internal.registry.PutCommand;
import io.ringfence.app.internal.registry.TransactionCommand;
import io.ringfence.app.internal.registry.WatchCommand;
import io.ringfence.app.internal.secrets.SecretsCommand;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.LoadedSettings;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.IFactory;

/**
 * The subcommands of {@code ringfence}, by name. Creating a subcommand reflects on its class, which
 * can load half of the node. So if the arguments name a subcommand, only that one is created.
 */
final class CommandTree {
    /** In the order in which the help lists them. */
    private static final List<Map.Entry<String, Class<?>>> COMMANDS =
            List.of(
                    Map.entry("demo", DemoCommand.class),
                    Map.entry("node", NodeCommand.class),
                    Map.entry("init", InitCommand.class),
                    Map.entry("secrets", SecretsCommand.class),
                    Map.entry("put", PutCommand.class),
                    Map.entry("get", GetCommand.class),
                    Map.entry("delete", KeyCommands.Delete.class),
                    Map.entry("list", KeyCommands.ListAll.class),
                    Map.entry("txn", TransactionCommand.class),
                    Map.entry("watch", WatchCommand.class),
                    Map.entry("lease", LeaseCommands.class),
                    Map.entry("lease acquire", LeaseCommands.Acquire.class),
                    Map.entry("lease renew", LeaseCommands.Renew.class),
                    Map.entry("lease release", LeaseCommands.Release.class),
                    Map.entry("lease check", LeaseCommands.Check.class),
                    Map.entry("lease list", LeaseCommands.ListAll.class),
                    Map.entry("lease get", LeaseCommands.Get.class),
                    Map.entry("lock", LockCommand.class),
                    Map.entry("timestamp", GroupCommands.Timestamp.class),
                    Map.entry("status", StatusCommand.class),
                    Map.entry("health", GroupCommands.Health.class),
                    Map.entry("snapshot", GroupCommands.Snapshot.class),
                    Map.entry("purge", PurgeCommand.class),
                    Map.entry("rewrite", RewriteCommand.class),
                    Map.entry("activate", GroupCommands.Activate.class),
                    Map.entry("backup", BackupCommand.class),
                    Map.entry("restore", RecoveryCommands.Restore.class),
                    Map.entry("unfreeze", GroupFreeze.Unfreeze.class),
                    Map.entry("export", KeyFiles.Export.class),
                    Map.entry("import", KeyFiles.Import.class),
                    Map.entry("entity", EntityCommands.class),
                    Map.entry("entity replace", EntityCommands.Replace.class),
                    Map.entry("entity delete", EntityCommands.Delete.class),
                    Map.entry("erase", EraseCommand.class),
                    Map.entry("new-epoch", GroupCommands.NewEpoch.class),
                    Map.entry("step-down", GroupCommands.StepDown.class),
                    Map.entry("transfer", GroupCommands.Transfer.class),
                    Map.entry("members", MemberCommands.Members.class),
                    Map.entry("member", MemberCommands.class),
                    Map.entry("member add", MemberCommands.Add.class),
                    Map.entry("member promote", MemberCommands.Promote.class),
                    Map.entry("member remove", MemberCommands.Remove.class),
                    Map.entry("member replace", MemberCommands.Replace.class),
                    Map.entry("partitions", PartitionCommands.Show.class),
                    Map.entry("drain", PartitionCommands.Drain.class),
                    Map.entry("outbox", OutboxCommands.class),
                    Map.entry("outbox list", OutboxCommands.ListAll.class),
                    Map.entry("outbox skip", OutboxCommands.Skip.class),
                    Map.entry("outbox accept", OutboxCommands.Accept.class),
                    Map.entry("outbox retry", OutboxCommands.Retry.class),
                    Map.entry("outbox drop", OutboxCommands.Drop.class),
                    Map.entry("outbox rewind", ConsumerCommands.Rewind.class),
                    Map.entry("outbox remove", ConsumerCommands.Remove.class),
                    Map.entry("outbox shorten", ConsumerCommands.Shorten.class),
                    Map.entry("inspect", InspectCommands.class),
                    Map.entry("inspect entries", InspectCommands.Entries.class),
                    Map.entry("inspect state", InspectCommands.State.class),
                    Map.entry("inspect timers", InspectCommands.Timers.class),
                    Map.entry("inspect outbox", InspectCommands.Outbox.class),
                    Map.entry("inspect dead-letters", InspectCommands.DeadLetters.class),
                    Map.entry("bench", BenchCommands.class),
                    Map.entry("bench write", BenchCommands.Write.class),
                    Map.entry("bench read", BenchCommands.Read.class),
                    Map.entry("bench mixed", BenchCommands.Mixed.class),
                    Map.entry("journal", JournalCommand.class),
                    Map.entry("journal inspect", JournalCommand.Inspect.class),
                    Map.entry("recover-group", RecoveryCommands.RecoverGroup.class),
                    Map.entry("empty-replica", EmptyReplicaCommand.class),
                    Map.entry("completion", HelpCommands.Completion.class),
                    Map.entry("help", HelpCommands.Explain.class),
                    Map.entry("version", HelpCommands.Version.class));

    private static final Map<String, String> ALIASES = Map.of("del", "delete");

    /** Commands that describe all other commands, and so need the complete tree. */
    private static final Set<String> NEED_ALL_COMMANDS = Set.of("completion", "help");

    private CommandTree() {}

    /** Adds the subcommands that these arguments can need. */
    static void addSubcommands(CommandLine root, String... args) {
        List<String> words = Stream.of(args).map(arg -> ALIASES.getOrDefault(arg, arg)).toList();
        String first = words.isEmpty() ? "" : words.get(0);
        String second = words.size() < 2 ? "" : first + " " + words.get(1);
        boolean selectsFirst = isCommand(first) && !NEED_ALL_COMMANDS.contains(first);
        boolean selectsSecond = isCommand(second);
        for (Map.Entry<String, Class<?>> command : COMMANDS) {
            String name = command.getKey();
            boolean isNested = name.indexOf(' ') > 0;
            if (isNested && selectsSecond && !name.equals(second)) continue;
            if (selectsFirst && !name.equals(first) && !name.startsWith(first + " ")) continue;
            CommandLine parent =
                    isNested ? root.getSubcommands().get(name.replaceFirst(" .*", "")) : root;
            parent.addSubcommand(new CommandLine(command.getValue(), root.getFactory()));
        }
    }

    private static boolean isCommand(String name) {
        return COMMANDS.stream().anyMatch(command -> command.getKey().equals(name));
    }

    /** Creates commands, and injects the console and the settings. */
    static IFactory factory(Console console, LoadedSettings settings) {
        return new Factory(console, settings);
    }

    private record Factory(Console console, LoadedSettings settings) implements IFactory {
        @Override
        public <K> K create(Class<K> type) throws Exception {
            if (!Callable.class.isAssignableFrom(type)) {
                return CommandLine.defaultFactory().create(type);
            }
            Constructor<?> constructor = type.getDeclaredConstructors()[0];
            List<Object> wanted = new ArrayList<>();
            for (Class<?> each : constructor.getParameterTypes()) {
                wanted.add(each == Console.class ? console : settings);
            }
            constructor.setAccessible(true);
            K command = type.cast(constructor.newInstance(wanted.toArray()));
            if (command instanceof ClientCommand client) client.console = console;
            return command;
        }
    }
}
