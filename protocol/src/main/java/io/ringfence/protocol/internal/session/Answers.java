package io.ringfence.protocol.internal.session;

import io.ringfence.protocol.internal.session.Session.Answer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * The answers of a session, with their total size. Immutable. Adding at the end and removing at the
 * front take constant time on average, because lists that grew from one another share their array.
 */
final class Answers extends AbstractList<Answer> implements RandomAccess {
    /** A slot is written once, by the first list that grows into it. */
    private final Answer[] slots;

    private final int first;
    private final int end;
    private final long bytes;

    /** The size of the answers before {@code first}, which the array keeps in the heap. */
    private final long removedBytes;

    private Answers(Answer[] slots, int first, int end, long bytes, long removedBytes) {
        this.slots = slots;
        this.first = first;
        this.end = end;
        this.bytes = bytes;
        this.removedBytes = removedBytes;
    }

    static Answers of(List<Answer> answers) {
        if (answers instanceof Answers same) return same;
        long sum = 0;
        for (Answer each : answers) sum += each.what().sizeBytes();
        return new Answers(answers.toArray(new Answer[0]), 0, answers.size(), sum, 0);
    }

    long bytes() {
        return bytes;
    }

    /** The position of the first answer whose sequence number is at least {@code sequence}. */
    int firstFrom(long sequence) {
        // Most commands have the highest number so far.
        if (first == end || slots[end - 1].sequence() < sequence) return size();
        long lowest = slots[first].sequence();
        if (sequence <= lowest) return 0;
        // The numbers rise, so the answer is no further from the front than its number is.
        int from = first;
        int to = first + (int) Math.min(size(), sequence - lowest);
        if (slots[to - 1].sequence() < sequence) return to - first;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (slots[middle].sequence() < sequence) from = middle + 1;
            else to = middle;
        }
        return from - first;
    }

    /** The size of that many answers at the front. */
    long bytesOfFirst(int count) {
        long sum = 0;
        for (int i = 0; i < count; i++) sum += get(i).what().sizeBytes();
        return sum;
    }

    /**
     * The removed answers stay in the heap only while they are less than an eighth of the others.
     */
    Answers withoutFirst(int count) {
        if (count == 0) return this;
        long removed = bytesOfFirst(count);
        long left = bytes - removed;
        if (removedBytes + removed < left / 8) {
            return new Answers(slots, first + count, end, left, removedBytes + removed);
        }
        return new Answers(copyFrom(first + count), 0, size() - count, left, 0);
    }

    Answers with(int position, Answer answer) {
        long more = bytes + answer.what().sizeBytes();
        if (position == size() && claim(answer)) {
            return new Answers(slots, first, end + 1, more, removedBytes);
        }
        Answer[] fresh = copyFrom(first);
        for (int i = size(); i > position; i--) fresh[i] = fresh[i - 1];
        fresh[position] = answer;

        return new Answers(fresh, 0, size() + 1, more, 0);
    }

    /** With free slots at its end. */
    private Answer[] copyFrom(int start) {
        int size = end - start;
        Answer[] fresh = Arrays.copyOfRange(slots, start, end + size / 2 + 1);
        Arrays.fill(fresh, size, fresh.length, null);
        return fresh;
    }

    /** A leader and its replica continue the same list, each on its own thread. */
    private boolean claim(Answer answer) {
        synchronized (slots) {
            if (end == slots.length || slots[end] != null) return false;
            slots[end] = answer;
            return true;
        }
    }

    @Override
    public Answer get(int position) {
        return slots[first + Objects.checkIndex(position, size())];
    }

    @Override
    public int size() {
        return end - first;
    }
}
