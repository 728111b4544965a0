package io.ringfence.multijvm.harness.history;

import java.util.List;

/** Concise builders of operations on one key, for tests. Times are plain numbers. */
final class Scene {
    static final String KEY = "k";

    private Scene() {}

    static Operation at(int invoked, int returned, Call call, Result result) {
        return new Operation("c" + invoked, KEY, call, result, invoked, returned);
    }

    static Operation put(int invoked, int returned, String value, long version) {
        return at(invoked, returned, write(value), new Result.Stored(version));
    }

    static Operation putIf(int invoked, int returned, String value, long ifVersion, Result result) {
        return at(invoked, returned, write(value, ifVersion), result);
    }

    static Operation get(int invoked, int returned, String value, long version) {
        return at(invoked, returned, new Call.Get(), new Result.Found(value, version));
    }

    static Operation missing(int invoked, int returned) {
        return at(invoked, returned, new Call.Get(), new Result.Missing());
    }

    static Operation add(int invoked, int returned, long total) {
        return at(invoked, returned, new Call.Add(1), new Result.Total(total));
    }

    static Operation read(int invoked, int returned, long total) {
        return at(invoked, returned, new Call.Read(), new Result.Total(total));
    }

    static Operation open(int invoked, Call call) {
        return Operation.open("c" + invoked, KEY, call, "lost", invoked);
    }

    static Call write(String value) {
        return new Call.Put(value, Guard.none());
    }

    static Call write(String value, long ifVersion) {
        return new Call.Put(value, Guard.version(ifVersion));
    }

    static Verdict verdict(Operation... operations) {
        return Checker.create().check(List.of(operations));
    }
}
