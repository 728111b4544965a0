package io.ringfence.multijvm.harness.history;

import java.util.List;

/** A counter that starts at 0. */
public final class Counter implements Model<Long> {
    @Override
    public Long empty() {
        return 0L;
    }

    @Override
    public List<Long> after(Long total, Operation operation) {
        long next = total + amount(operation.call());
        if (operation.isOpen()) return List.of(next);
        return operation.result().equals(new Result.Total(next)) ? List.of(next) : List.of();
    }

    @Override
    public Object likeness(Operation open) {
        return open.call();
    }

    @Override
    public boolean isSpent(Long total, Operation open) {
        return false;
    }

    private static long amount(Call call) {
        if (call instanceof Call.Add add) return add.amount();
        if (call instanceof Call.Read) return 0;
        throw new IllegalArgumentException("not of a counter: " + call);
    }
}
