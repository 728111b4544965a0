package io.ringfence.app.command.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.command.mistakes.Account.Pay;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the linearizable reads of one group may return. */
final class Model {
    /** The bookings by account, of the payments that were not rejected. */
    private final Map<String, Set<String>> possible = new TreeMap<>();

    /** The bookings by account that were acknowledged or read. */
    private final Map<String, Set<String>> certain = new TreeMap<>();

    /** The payments that must have both bookings or none. */
    private final List<Pay> atomic = new ArrayList<>();

    synchronized void submitted(Pay pay) {
        of(possible, pay.account()).add(pay.debit());
        of(possible, pay.to()).add(pay.credit());
        atomic.add(pay);
    }

    synchronized void acknowledged(Pay pay) {
        of(certain, pay.account()).add(pay.debit());
    }

    synchronized void rejected(Pay pay) {
        of(possible, pay.account()).remove(pay.debit());
        of(possible, pay.to()).remove(pay.credit());
    }

    /** A recovery may lose either booking of that payment. */
    synchronized void mayLose(Pay pay) {
        of(certain, pay.account()).remove(pay.debit());
        of(certain, pay.to()).remove(pay.credit());
        atomic.remove(pay);
    }

    /** Fails if the read is wrong. No other read or payment may be in flight. */
    synchronized void read(String where, String account, List<String> bookings) {
        assertThat(bookings)
                .as("the bookings of %s at %s", account, where)
                .doesNotHaveDuplicates()
                .isSubsetOf(of(possible, account));
        assertThat(of(certain, account))
                .as("the certain bookings of %s, which at %s has %s", account, where, bookings)
                .isSubsetOf(bookings);
        of(certain, account).addAll(bookings);
    }

    /** The payments of which only one booking is known. */
    synchronized List<Pay> unfinished() {
        return atomic.stream()
                .filter(
                        pay ->
                                of(certain, pay.account()).contains(pay.debit())
                                        != of(certain, pay.to()).contains(pay.credit()))
                .toList();
    }

    /** The model of a backup that is taken now. */
    synchronized Model copy() {
        Model copy = new Model();
        possible.forEach((account, all) -> of(copy.possible, account).addAll(all));
        certain.forEach((account, all) -> of(copy.certain, account).addAll(all));
        copy.atomic.addAll(atomic);
        return copy;
    }

    private static Set<String> of(Map<String, Set<String>> bookings, String account) {
        return bookings.computeIfAbsent(account, any -> new TreeSet<>());
    }
}
