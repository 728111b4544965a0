package io.ringfence.benchmarks.ringfence;

import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Outcome;
import io.ringfence.benchmarks.load.Account;
import io.ringfence.benchmarks.load.Account.Posting;
import io.ringfence.benchmarks.load.ReadModel;
import io.ringfence.benchmarks.load.Site;
import io.ringfence.benchmarks.ringfence.Texts.Kept;
import io.ringfence.benchmarks.ringfence.Texts.Plain;
import io.ringfence.benchmarks.ringfence.Texts.Waiting;
import io.ringfence.entity.EntityClient;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.OutboxStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.IntStream;

/** What a {@link Host} does for {@link Features}, in addition to an {@link EntityLoad}. */
final class FeatureLoad implements Host.Requests {
    /** The second release migrates the {@link Texts}, and has the {@link #NEW_GROUPS}. */
    static final String SECOND_RELEASE_PROPERTY = "benchmarks.second-release";

    static final List<String> NEW_GROUPS = List.of("first", "second", "third");
    static final String CONSUMER = "counter";
    static final int ACCOUNTS = 100;
    static final int CALLS = 1_000;

    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    private static final LongAdder CONSUMED = new LongAdder();

    private final ReplicaHost<?, ?> host;
    private final HostedPartitions<?, ?> partitions;
    private final EntityClient<Account, AccountKind.Command, Account.Amount> accounts;
    private final EntityLoad load;

    private FeatureLoad(Group<?, ?, ?> group, ReplicaHost<?, ?> host, EntityLoad load) {
        this.host = host;
        this.partitions = host.partitioned(group);
        this.accounts = host.entities(AccountKind.class);
        this.load = load;
    }

    static void serve(int partitions, String[] arguments) throws IOException, InterruptedException {
        Group<?, ?, ?> group =
                Value.group(
                                new Value(),
                                new Alarm(),
                                new Plain(),
                                new Kept(),
                                new Waiting(),
                                new AccountKind())
                        .withPartitions(partitions);
        var counter =
                EntityOutbox.batches(
                        CONSUMER, Waiting.Written.class, batch -> CONSUMED.add(batch.size()));
        ReplicaSetup<?, ?> setup =
                Host.setup(group, arguments).withOutbox(group, counter.fromOldest());
        if (Boolean.getBoolean(SECOND_RELEASE_PROPERTY)) {
            for (String name : NEW_GROUPS) {
                setup = setup.withGroup(Group.of(name, new EventMap()).withVoters(group.voters()));
            }
        }
        try (var host = setup.start();
                var http = Host.startHttp(host)) {
            EntityLoad load = new EntityLoad(group, host, arguments[0], http.urlAt(Site.HOST));
            Host.serve(host, group, new FeatureLoad(group, host, load));
        }
    }

    /** The keys from that number on. */
    static List<String> keys(int first, int count) {
        return IntStream.range(first, first + count).mapToObj(n -> "k" + n).toList();
    }

    /** Each kind has a place that an erasure must reach: a table, or kept events. */
    static Map<String, List<String>> erased(int first, int count) {
        return Map.of("value", keys(first, count), "waiting", keys(first, count));
    }

    @Override
    public Object respond(String[] words) throws InterruptedException {
        return switch (words[0]) {
            case "open" -> calls(ACCOUNTS, key -> submit(new AccountKind.Open(key, at(words, 1))));
            case "post" -> calls(CALLS, key -> submit(new AccountKind.Post(key, posting())));
            case "post-then-reply" ->
                    calls(CALLS, key -> submit(new AccountKind.PostThenReply(key, posting())));
            case "query" ->
                    calls(CALLS, key -> accounts.query(new AccountKind.Balance(key), TIMEOUT));
            case "find" -> calls(CALLS, key -> accounts.find(key, TIMEOUT));
            case "count" -> done(host.entities(Value.class).count("", TIMEOUT));
            case "keyed" -> writeWithKeys(at(words, 1));
            case "put" -> put(at(words, 1), words[2]);
            case "consumed" -> CONSUMED.sum();
            case "refused" -> load.outboxes().mapToLong(OutboxStatus::refusedRows).sum();
            case "rewind" -> allDone(partitions.rewind(CONSUMER, Optional.empty(), TIMEOUT));
            case "erase" -> done(host.erase(erased(at(words, 1), at(words, 2)), TIMEOUT));
            case "purge" -> done(host.purge(TIMEOUT));
            case "freeze" -> allDone(partitions.freeze(TIMEOUT));
            case "unfreeze" -> allDone(partitions.unfreeze(TIMEOUT));
            case "status" -> host.status().toCompletableFuture().join().size();
            case "init" -> done(host.initialize(TIMEOUT));
            default -> load.respond(words);
        };
    }

    private static int at(String[] words, int index) {
        return Integer.parseInt(words[index]);
    }

    private static Posting posting() {
        return Posting.random(ThreadLocalRandom.current());
    }

    private CompletionStage<Outcome<Account.Amount>> submit(AccountKind.Command command) {
        return accounts.submit(command, TIMEOUT);
    }

    /** One at a time, to the accounts in turn. */
    private static <T> int calls(int count, Function<String, CompletionStage<Outcome<T>>> call) {
        for (int n = 0; n < count; n++) done(call.apply("k" + n % ACCOUNTS));
        return count;
    }

    /** Each call submits the same commands with the same idempotency keys. */
    private Object writeWithKeys(int count) throws InterruptedException {
        var kind = host.entities(Waiting.class);
        load.writeWith(
                n -> {
                    String key = Integer.toHexString(n * 0x9E3779B1);
                    var put = new Waiting.Put("k" + n % ReadModel.ENTITIES, List.of(key));
                    return kind.submit(put, key, TIMEOUT);
                });
        return load.respond(new String[] {"fill", "0", String.valueOf(count)});
    }

    private Object put(int count, String value) throws InterruptedException {
        var kind = host.entities(Value.class);
        load.writeWith(n -> kind.submit(new EventMap.Put("k" + n, value), TIMEOUT));
        return load.respond(new String[] {"fill", "0", String.valueOf(count)});
    }

    private static <T> T done(CompletionStage<Outcome<T>> call) {
        return call.toCompletableFuture().join().orElseThrow();
    }

    private static <T> List<T> allDone(CompletionStage<List<Outcome<T>>> call) {
        return call.toCompletableFuture().join().stream().map(Outcome::orElseThrow).toList();
    }
}
