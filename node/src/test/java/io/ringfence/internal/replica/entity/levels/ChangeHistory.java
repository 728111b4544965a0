package io.ringfence.internal.replica.entity.levels;

import io.ringfence.protocol.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Changes in the order of a log, and the plain map that results from them. */
final class ChangeHistory {
    private record Change(String id, byte[] value, int freedBytes) {}

    final NavigableMap<String, byte[]> plain = new TreeMap<>();
    private final List<Change> changes = new ArrayList<>();

    /** An empty value deletes the entry. */
    void put(String id, byte[] value) {
        byte[] before = value.length == 0 ? plain.remove(id) : plain.put(id, value);
        int leftBytes = value.length == 0 ? 0 : id.length() + value.length;
        changes.add(
                new Change(
                        id,
                        value,
                        before == null ? 0 : Math.max(0, id.length() + before.length - leftBytes)));
    }

    void delete(String id) {
        put(id, new byte[0]);
    }

    void mergeFully() {
        delete("");
    }

    int size() {
        return changes.size();
    }

    long liveBytes() {
        return plain.entrySet().stream()
                .mapToLong(each -> each.getKey().length() + each.getValue().length)
                .sum();
    }

    List<Map.Entry<String, Payload>> from(String id) {
        return plain.tailMap(id).entrySet().stream()
                .map(each -> Map.entry(each.getKey(), Payload.wrap(each.getValue())))
                .toList();
    }

    OrderedChanges between(int from, int to) {
        return new Part(changes.subList(from, to));
    }

    private record Part(List<Change> all) implements OrderedChanges {
        @Override
        public int size() {
            return all.size();
        }

        @Override
        public int bytes(int number) {
            return entry(all.get(number)).size();
        }

        @Override
        public int freedBytes(int number) {
            return all.get(number).freedBytes();
        }

        @Override
        public int lastFullMerge() {
            return all.stream().map(Change::id).toList().lastIndexOf("");
        }

        @Override
        public Run sorted(int from, int to) {
            Map<String, Change> newest = new TreeMap<>();
            all.subList(from, to).forEach(each -> newest.put(each.id(), each));
            return EntityPages.entries(newest.values().stream().map(Part::page).iterator());
        }

        private static Cursor entry(Change change) {
            Cursor entry = new Cursor();
            entry.set(EntityPages.key(change.id()), change.value());
            return entry;
        }

        private static byte[] page(Change change) {
            Cursor entry = entry(change);
            byte[] page = new byte[entry.size()];
            entry.copyTo(page, 0);
            return page;
        }
    }
}
