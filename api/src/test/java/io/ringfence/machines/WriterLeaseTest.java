package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Applied;
import io.ringfence.api.Context;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Check;
import io.ringfence.machines.LeaseCommand.Release;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Full;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.LeaseReply.Held;
import io.ringfence.machines.LeaseReply.Released;
import io.ringfence.protocol.EntryId;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

class WriterLeaseTest {
    private static final StateMachine<TreePMap<String, Lease>, LeaseCommand, LeaseReply> MACHINE =
            WriterLease.machine();
    private static final long T0 = 1_000_000;

    private TreePMap<String, Lease> state = MACHINE.empty();
    private long epoch = 1;
    private long index;
    private long now = T0;

    private LeaseReply apply(LeaseCommand command) {
        Context context = new Context(EntryId.of(epoch, ++index), now, 1, now, Map.of());
        Applied<TreePMap<String, Lease>, LeaseReply> applied =
                MACHINE.apply(state, context, command);
        state = applied.state();
        return applied.reply();
    }

    private LeaseReply acquire(String holder, long ttlMillis) {
        return apply(new Acquire("jobs", holder, ttlMillis));
    }

    private LeaseReply renew(EntryId token) {
        return apply(new Renew("jobs", token, OptionalLong.empty()));
    }

    private LeaseReply check(EntryId token) {
        return apply(new Check("jobs", token));
    }

    private LeaseReply release(EntryId token) {
        return apply(new Release("jobs", token));
    }

    private EntryId last() {
        return EntryId.of(epoch, index);
    }

    /** The token of an acquisition that has to succeed. */
    private EntryId acquired(String holder, long ttlMillis) {
        assertThat(acquire(holder, ttlMillis)).isEqualTo(new Granted(last(), ttlMillis));
        return last();
    }

    private static Fenced fencedBy(EntryId current) {
        return new Fenced(Optional.of(current));
    }

    @Test
    void aFreeLeaseIsGrantedWithItsEntryAsToken() {
        EntryId token = acquired("a", 10_000);
        assertThat(token).isEqualTo(EntryId.of(1, 1));
        now += 4_000;
        assertThat(check(token)).isEqualTo(new Granted(token, 6_000));
    }

    @Test
    void anotherClientLearnsTheHolderAndTheRemainingTime() {
        EntryId token = acquired("a", 10_000);
        now += 1_000;
        assertThat(acquire("b", 50)).isEqualTo(new Held("a", 9_000));
        assertThat(check(token)).isEqualTo(new Granted(token, 9_000));
    }

    @ParameterizedTest
    @CsvSource({"9999,false", "10000,true", "10001,true"})
    void aLeaseExpiresExactlyAtItsTtl(long later, boolean expired) {
        acquired("a", 10_000);
        now += later;
        LeaseReply reply = acquire("b", 50);
        assertThat(reply instanceof Granted).isEqualTo(expired);
        assertThat(reply instanceof Held).isEqualTo(!expired);
    }

    @Test
    void reacquiringFencesTheHoldersOldToken() {
        EntryId former = acquired("a", 10_000);
        EntryId latter = acquired("a", 10_000);
        assertThat(latter).isGreaterThan(former);
        assertThat(renew(former)).isEqualTo(fencedBy(latter));
        assertThat(check(latter)).isEqualTo(new Granted(latter, 10_000));
    }

    @Test
    void aRenewalKeepsTheTokenAndRestartsTheTtl() {
        EntryId token = acquired("a", 10_000);
        now += 9_999;
        assertThat(renew(token)).isEqualTo(new Granted(token, 10_000));
        assertThat(apply(new Renew("jobs", token, OptionalLong.of(3_000))))
                .isEqualTo(new Granted(token, 3_000));
        now += 2_000;
        assertThat(renew(token)).isEqualTo(new Granted(token, 3_000));
        assertThat(acquire("b", 50)).isEqualTo(new Held("a", 3_000));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 49, 50, 10_000_000})
    @DisplayName("F5 A token older than the current one is fenced, also when that has expired")
    void anOlderTokenIsFenced(long later) {
        EntryId older = acquired("a", 1_000);
        now += 1_000;
        epoch = 2;
        EntryId current = acquired("b", 50);
        now += later;
        assertThat(check(older)).isEqualTo(fencedBy(current));
        assertThat(renew(older)).isEqualTo(fencedBy(current));
        assertThat(release(older)).isEqualTo(fencedBy(current));
        assertThat(state.get("jobs").token()).isEqualTo(current);
    }

    @Test
    @DisplayName("F5 An expired lease fences its holder, even if no other client has acquired it")
    void anExpiredLeaseFencesItsHolder() {
        EntryId token = acquired("a", 1_000);
        now += 1_000;
        assertThat(check(token)).isEqualTo(fencedBy(token));
        assertThat(renew(token)).isEqualTo(fencedBy(token));
        EntryId anew = acquired("a", 1_000);
        assertThat(anew).isGreaterThan(token);
    }

    @Test
    @DisplayName("F5 A token that no lease ever had is fenced")
    void anUnknownTokenIsFenced() {
        EntryId unknown = EntryId.of(9, 9);
        assertThat(check(unknown)).isEqualTo(new Fenced(Optional.empty()));
        EntryId token = acquired("a", 1_000);
        assertThat(check(unknown)).isEqualTo(fencedBy(token));
        assertThat(renew(unknown)).isEqualTo(fencedBy(token));
    }

    @Test
    void aReleasedLeaseIsFreeAtOnceAndItsTokenIsFenced() {
        EntryId token = acquired("a", 10_000);
        assertThat(release(token)).isEqualTo(new Released(token));
        assertThat(check(token)).isEqualTo(new Fenced(Optional.empty()));
        assertThat(release(token)).isEqualTo(new Fenced(Optional.empty()));
        assertThat(acquired("b", 10_000)).isGreaterThan(token);
    }

    @Test
    void anExpiredLeaseCanBeReleased() {
        EntryId token = acquired("a", 1);
        now += 100;
        assertThat(release(token)).isEqualTo(new Released(token));
        assertThat(state).isEmpty();
    }

    @Test
    void leasesAreIndependent() {
        acquired("a", 10_000);
        assertThat(apply(new Acquire("other", "b", 5))).isEqualTo(new Granted(last(), 5));
        assertThat(apply(new Check("other", EntryId.of(1, 1)))).isEqualTo(fencedBy(last2()));
    }

    /** The token of the entry before the last one. */
    private EntryId last2() {
        return EntryId.of(epoch, index - 1);
    }

    @Test
    void leasesAreLimitedAndExpiredOnesAreEvicted() {
        EntryId first = acquired("a", 10);
        for (int i = 1; i < WriterLease.LEASES_MAX; i++) {
            apply(new Acquire("lease-" + i, "a", 10_000));
        }
        assertThat(apply(new Acquire("more", "b", 10))).isEqualTo(new Full(WriterLease.LEASES_MAX));
        assertThat(apply(new Acquire("lease-7", "a", 10_000))).isInstanceOf(Granted.class);
        now += 10;
        assertThat(apply(new Acquire("more", "b", 10))).isInstanceOf(Granted.class);
        assertThat(state).hasSize(WriterLease.LEASES_MAX).doesNotContainKey("jobs");
        assertThat(check(first)).isEqualTo(new Fenced(Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource({"'',a,1", "n,'',1", "n,a,0", "n,a,-1", "n,a,86400001"})
    void argumentsOutOfBoundsAreRejected(String name, String holder, long ttlMillis) {
        assertThatThrownBy(() -> new Acquire(name, holder, ttlMillis))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageMatching(".*(bytes of UTF-8|ms), but was .*");
    }

    @Test
    void namesAreBounded() {
        String longest = "é".repeat(LeaseCommand.NAME_BYTES_MAX / 2);
        assertThat(new Acquire(longest, longest, LeaseCommand.TTL_MILLIS_MAX)).isNotNull();
        assertThatThrownBy(() -> new Check(longest + "x", EntryId.of(1, 1)))
                .hasMessage("a lease's name has 1 to 256 bytes of UTF-8, but was 257");
        assertThatThrownBy(() -> new Release("x\ud800", EntryId.of(1, 1)))
                .hasMessage("the lease's name is not Unicode text");
        assertThatThrownBy(() -> new Renew("x", EntryId.ZERO, OptionalLong.empty()))
                .hasMessage("no lease has the token 0/0");
    }

    @Test
    void leaseCommandsAreRejectedAsQueries() {
        assertThatThrownBy(() -> MACHINE.query(state, new Check("x", EntryId.of(1, 1))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("use submit()");
    }
}
