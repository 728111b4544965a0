package io.ringfence;

import static io.ringfence.StuckGroups.TIMEOUT;
import static io.ringfence.StuckGroups.done;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringfence.StuckGroups.Bank;
import io.ringfence.StuckGroups.Name;
import io.ringfence.StuckGroups.Stock;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.zip.GZIPOutputStream;

/**
 * Writes the data of {@link StuckDataTest}. Run it with the jar of c9f8fa4d first on the class
 * path.
 */
final class StuckDataRecorder {
    private static final Duration ATTEMPT = Duration.ofSeconds(3);

    private StuckDataRecorder() {}

    /**
     * @param arguments a data directory that does not exist yet, and the file to write
     */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        try (var host = StuckGroups.start(directory)) {
            write(host);
        }
        // An operator finds the problem at a restart, which may add events to the journal.
        try (var host = StuckGroups.start(directory)) {
            printAnswers(host);
        }
        String text = String.join("\n", StuckGroups.dump(directory).write());
        try (OutputStream out =
                new GZIPOutputStream(Files.newOutputStream(Path.of(arguments[1])))) {
            out.write(text.getBytes(UTF_8));
        }
    }

    private static void write(ReplicaHost<?, ?> host) {
        stock(host, host.group(StuckGroups.LONG_KEY), StuckGroups.LONG_NAME);
        stock(host, host.group(StuckGroups.HALF_KEY), StuckGroups.HALF_EMOJI);
        var bank = host.group(StuckGroups.BANK);
        done(bank.submit(new Bank.Deposit(BigDecimal.ONE), TIMEOUT));
        done(bank.submit(new Bank.Deposit(new BigDecimal("1E+2000")), TIMEOUT));
        for (var group : StuckGroups.GUEST_LISTS) {
            done(host.group(group).submit(new Name("ann"), TIMEOUT));
            compact(host, host.group(group));
        }
    }

    private static void stock(
            ReplicaHost<?, ?> host, HostedGroup<Stock.Command, Integer> group, String item) {
        done(group.submit(new Stock.Add("tea", 5), TIMEOUT));
        done(group.submit(new Stock.Add(item, 7), TIMEOUT));
        compact(host, group);
    }

    /** A replica keeps the log since its second newest snapshot. */
    private static void compact(ReplicaHost<?, ?> host, HostedGroup<?, ?> group) {
        for (int i = 0; i < 3; i++) StuckGroups.snapshot(host, group);
    }

    private static void printAnswers(ReplicaHost<?, ?> host) {
        print(host.group(StuckGroups.LONG_KEY), new Stock.Read("tea"));
        print(host.group(StuckGroups.HALF_KEY), new Stock.Read("tea"));
        print(host.group(StuckGroups.BANK), new Bank.Deposit(BigDecimal.ZERO));
        for (var group : StuckGroups.GUEST_LISTS) print(host.group(group), new Name(""));
    }

    private static <C> void print(HostedGroup<C, ?> group, C query) {
        var outcome = group.query(query, ATTEMPT).toCompletableFuture().join();
        System.out.println(group.name() + ": " + outcome);
    }
}
