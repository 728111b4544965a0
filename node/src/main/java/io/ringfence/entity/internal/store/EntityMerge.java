package io.ringfence.entity.internal.store;

import io.ringfence.entity.internal.store.EntityPages.Cursor;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Predicate;

/** Merges the entities of several snapshots, with one page of each in the heap. */
public final class EntityMerge implements EntityPages.Sorted {
    private record Input(Iterator<byte[]> pages, Cursor next) {}

    private final Queue<Input> inputs = new PriorityQueue<>((a, b) -> a.next.compareTo(b.next));
    private final Predicate<String> wanted;

    private EntityMerge(Predicate<String> wanted) {
        this.wanted = wanted;
    }

    /**
     * The records of a snapshot of the entities with the wanted ids.
     *
     * @param snapshots the records of each; no id is in two of them
     */
    public static Iterator<byte[]> records(
            List<Iterator<byte[]>> snapshots, Predicate<String> wanted) {
        EntityMerge merge = new EntityMerge(wanted);
        long count = 0;
        for (Iterator<byte[]> each : snapshots) {
            count = Math.max(count, EntityPages.count(each));
            merge.advance(new Input(each, new Cursor()));
        }
        return EntityPages.records(count, merge);
    }

    private void advance(Input input) {
        do {
            input.next.advance();
            if (!input.next.isValid()) {
                if (!input.pages.hasNext()) return;
                byte[] page = input.pages.next();
                input.next.open(page, page.length);
            }
        } while (!wanted.test(input.next.id()));
        inputs.add(input);
    }

    @Override
    public Cursor peek() {
        return inputs.isEmpty() ? null : inputs.element().next;
    }

    @Override
    public void skip() {
        advance(inputs.remove());
    }
}
