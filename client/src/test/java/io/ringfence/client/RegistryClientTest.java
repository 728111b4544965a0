package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.client.Outcome.Rejected;
import io.ringfence.http.HttpGroup;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client's operations against a serving group. */
class RegistryClientTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private static HttpGroup node;
    private static RegistryClient client;

    @BeforeAll
    static void connect() {
        node = HttpGroup.serving();
        client =
                RegistryClient.connect(
                        ClientSettings.of(node.url()).withTimeout(Duration.ofSeconds(20)));
    }

    @AfterAll
    static void end() {
        client.close();
        node.close();
    }

    private static Rejection rejection(Outcome<?> outcome) {
        assertThat(outcome).isInstanceOf(Rejected.class);
        return ((Rejected<?>) outcome).rejection();
    }

    @ParameterizedTest
    @ValueSource(strings = {"greeting", "a/b/../c", ".", "größe + 1%?&=#", "*", "日本/\"\\"})
    void aKeyIsWrittenReadAndDeleted(String key) {
        assertThat(client.get(key).orElseThrow()).isEmpty();
        EntryId written = client.put(key, "grüße").orElseThrow();
        KeyValue found = client.get(key).orElseThrow().orElseThrow();
        assertThat(found.text()).isEqualTo("grüße");
        assertThat(found.key()).isEqualTo(key);
        assertThat(found.version()).isEqualTo(written.index());
        assertThat(client.delete(key).orElseThrow()).isTrue();
        assertThat(client.delete(key).orElseThrow()).isFalse();
        assertThat(client.get(key).orElseThrow()).isEmpty();
    }

    @Test
    void aValueIsAnyBytes() {
        byte[] value = {0, -1, 13, 10, -128};
        client.put("bytes", value).orElseThrow();
        assertThat(client.get("bytes").orElseThrow().orElseThrow().value()).isEqualTo(value);
    }

    @Test
    void aWriteCanDependOnTheVersion() {
        long first = client.put("c", "1", PutOption.ifAbsent()).orElseThrow().index();
        Rejection refused = rejection(client.put("c", "2", PutOption.ifAbsent()));
        assertThat(refused).isInstanceOf(Rejection.ConditionFailed.class);
        assertThat(((Rejection.ConditionFailed) refused).current())
                .isEqualTo(OptionalLong.of(first));
        long second = client.put("c", "2", PutOption.ifVersion(first)).orElseThrow().index();
        assertThat(rejection(client.delete("c", first)))
                .isInstanceOf(Rejection.ConditionFailed.class);
        assertThat(client.delete("c", second).orElseThrow()).isTrue();
    }

    @Test
    void keysAreListedByPrefixAndInOrder() {
        for (String key : List.of("l/b", "l/a", "l/c", "m")) client.put(key, key).orElseThrow();
        Listing all = client.list("l/").orElseThrow();
        assertThat(all.items()).extracting(Listing.Item::key).containsExactly("l/a", "l/b", "l/c");
        assertThat(all.items()).extracting(Listing.Item::bytes).containsOnly(3);
        assertThat(all.more()).isFalse();
        assertThat(client.list("l/", "l/b").orElseThrow().items())
                .extracting(Listing.Item::key)
                .containsExactly("l/c");
    }

    @Test
    void aTransactionDoesAllOrNothing() {
        long version = client.put("stock", "7").orElseThrow().index();
        Transaction order =
                Transaction.when(Check.version("stock", version), Check.absent("order"))
                        .then(Operation.put("stock", "6"), Operation.put("order", "tea"))
                        .otherwise(Operation.get("stock"), Operation.get("nothing"));
        TransactionResult first = client.submit(order).orElseThrow();
        assertThat(first.succeeded()).isTrue();
        assertThat(client.get("order").orElseThrow().orElseThrow().version())
                .isEqualTo(first.at().index());
        TransactionResult again = client.submit(order).orElseThrow();
        assertThat(again.succeeded()).isFalse();
        assertThat(again.value("stock").orElseThrow().text()).isEqualTo("6");
        assertThat(again.value("nothing")).isEmpty();
        Transaction cleared =
                Transaction.when(Check.value("stock", "6")).then(Operation.delete("order"));
        assertThat(client.submit(cleared).orElseThrow().succeeded()).isTrue();
        assertThat(client.get("order").orElseThrow()).isEmpty();
    }

    @Test
    void aLeaseHasOneHolder() {
        Lease lease = client.acquire("jobs/1", "a", MINUTE).orElseThrow();
        Rejection held = rejection(client.acquire("jobs/1", "b", MINUTE));
        assertThat(held).isInstanceOf(Rejection.Held.class);
        assertThat(((Rejection.Held) held).holder()).isEqualTo("a");
        assertThat(client.holder("jobs/1").orElseThrow().orElseThrow().token())
                .isEqualTo(lease.token());
        assertThat(client.renew(lease).orElseThrow().token()).isEqualTo(lease.token());

        PutOption underLease = PutOption.underLease("jobs/1", lease.token());
        client.put("members/a", "here", underLease).orElseThrow();
        Transaction guarded =
                Transaction.when(Check.held("jobs/1", lease.token()))
                        .then(Operation.get("members/a"));
        assertThat(client.submit(guarded).orElseThrow().value("members/a")).isPresent();

        assertThat(client.release(lease).orElseThrow()).isTrue();
        assertThat(client.release(lease).orElseThrow()).isFalse();
        assertThat(client.holder("jobs/1").orElseThrow()).isEmpty();
        assertThat(client.get("members/a").orElseThrow()).isEmpty();
        assertThat(rejection(client.renew(lease))).isInstanceOf(Rejection.Fenced.class);
        assertThat(rejection(client.put("members/a", "late", underLease)))
                .isInstanceOf(Rejection.Fenced.class);
        assertThat(client.acquire("jobs/1", "b", MINUTE).orElseThrow().token())
                .isGreaterThan(lease.token());
    }

    @Test
    void timestampsIncrease() {
        long before = client.timestamp().orElseThrow();
        Timestamps some = client.timestamps(10).orElseThrow();
        assertThat(some.count()).isEqualTo(10);
        assertThat(some.first()).isGreaterThan(before);
        assertThat(client.timestamp().orElseThrow()).isGreaterThan(some.first() + 9);
    }

    @Test
    void invalidRequestsAreRejected() {
        assertThat(rejection(client.get(""))).isInstanceOf(Rejection.BadRequest.class);
        assertThat(rejection(client.put("k".repeat(600), "")))
                .isInstanceOf(Rejection.BadRequest.class);
        assertThat(rejection(client.put("large", new byte[1 << 20])))
                .isInstanceOf(Rejection.TooLarge.class);
        assertThatThrownBy(() -> client.timestamps(0).orElseThrow())
                .isInstanceOf(NotDone.class)
                .hasMessageStartingWith("rejected: ");
        assertThatThrownBy(() -> ClientSettings.of("10.0.0.1:8081"))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
